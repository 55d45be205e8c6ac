package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Draws the incidents of one run, and turns them into faults. */
final class Incidents {
    private final Dice dice;
    private final FaultMix mix;
    private final List<Node> nodes;
    private final long periodMs;

    Incidents(Dice dice, FaultMix mix, List<Node> nodes, long periodMs) {
        this.dice = dice;
        this.mix = mix;
        this.nodes = nodes;
        this.periodMs = periodMs;
    }

    /** Draws a node. A busy one is often a leader or in the middle of an operation, so it is usually preferred. */
    Optional<Node> drawVictim() {
        boolean busy = dice.chance(0.7);
        return dice.weighted(nodes, node -> {
            double load = busy ? 1 + node.activity.load() : 1;
            return mix.allowsAny(node) ? load * load * load * (node.isSeed() ? 0.3 : 1) : 0;
        });
    }

    static boolean canBeIsolated(Node node, List<Node> all) {
        return node.canHave(FaultKind.PARTITION)
                && all.stream().anyMatch(other -> !other.equals(node) && other.isReplicaOf(node));
    }

    List<Fault> isolateBusiestReplica(long startMs, long durationMs) {
        return nodes.stream()
                .filter(node -> canBeIsolated(node, nodes))
                .max(Comparator.comparingDouble(node -> node.activity.load()))
                .map(victim -> {
                    List<FaultKind> kinds = mix.addClockJump(victim, List.of(FaultKind.PARTITION));
                    Incident incident =
                            new Incident(kinds, Incident.Scope.ALONE, durationMs, Incident.Recovery.TOGETHER);
                    return faults(incident, victim, startMs);
                })
                .orElse(List.of());
    }

    Incident draw(List<FaultKind> kinds, long durationMs) {
        // Replication hides the loss of one node's state, whereas a network fault needs survivors that continue without
        // the victim.
        boolean losesState = !kinds.isEmpty() && kinds.getFirst().endsProcess();
        Incident.Scope scope = dice.weighted(List.of(Incident.Scope.values()), one -> switch (one) {
                    case ALONE -> losesState ? 4 : 20;
                    case SOME_REPLICAS -> 2;
                    case REPLICAS -> losesState ? 7 : 2;
                    case SOME_NODES, ALL_NODES -> 1;
                })
                .orElseThrow();
        Incident.Recovery recovery = losesState && dice.chance(0.5)
                ? Incident.Recovery.WITH_STRAGGLER
                : dice.oneOf(List.of(Incident.Recovery.TOGETHER, Incident.Recovery.STAGGERED));
        return new Incident(kinds, scope, durationMs, recovery);
    }

    /** Draws an incident that is meant to begin at a step. */
    Incident drawAbrupt(Node victim, Step step) {
        List<FaultKind> kinds = mix.drawAbrupt(victim, step);
        // A pause at a fault point does harm only if it outlasts a lease or a timeout.
        if (step == Step.POINT && kinds.contains(FaultKind.PAUSE)) {
            return draw(kinds, dice.logUniform(periodMs / 20, periodMs / 2));
        }
        return draw(kinds, dice.logUniform(50, periodMs / (dice.chance(0.3) ? 3 : 15)));
    }

    boolean canHit(Node node) {
        return nodes.contains(node) && mix.allowsAny(node);
    }

    /** Returns false if the incident would end a process between two disk operations, and the test has excluded that. */
    boolean canBegin(Incident incident, Node node, Step step) {
        return step != Step.DISK
                || incident.kinds().stream().noneMatch(FaultKind::endsProcess)
                || mix.allows(node, FaultKind.CRASH_DURING_WRITE);
    }

    /** Returns the faults that hold for the whole run. */
    List<Fault> permanent() {
        List<Fault> faults = new ArrayList<>();
        boolean skewed = dice.chance(0.25);
        for (Node node : nodes) {
            if (skewed && dice.chance(0.6)) {
                add(faults, FaultKind.CLOCK_SKEW, List.of(node), List.of(), 0, 0);
            }
        }
        if (dice.chance(0.5)) {
            add(faults, FaultKind.UNORDERED_DISK, nodes, List.of(), 0, 0);
        }
        return faults;
    }

    /** Returns the faults of an incident. They end within the period. */
    List<Fault> faults(Incident incident, Node first, long startMs) {
        List<Node> victims = nodes.stream()
                .filter(node -> node.equals(first) || isInScope(incident.scope(), first, node))
                .toList();
        List<Fault> faults = new ArrayList<>();
        for (FaultKind kind : incident.kinds()) {
            if (kind.isPartition()) {
                addPartition(faults, kind, first, victims, startMs, incident.durationMs());
            } else if (incident.recovery() == Incident.Recovery.STAGGERED && victims.size() > 1) {
                for (Node victim : victims) {
                    add(faults, kind, List.of(victim), List.of(), startMs, dice.uniform(1, 2 * incident.durationMs()));
                }
            } else {
                add(faults, kind, victims, List.of(), startMs, incident.durationMs());
            }
        }
        if (incident.recovery() == Incident.Recovery.WITH_STRAGGLER && victims.size() > 1) {
            // The first victim knows the most about what has just happened.
            Node straggler = dice.chance(0.6) ? first : dice.oneOf(victims);
            add(faults, FaultKind.PAUSE, List.of(straggler), List.of(), startMs, incident.durationMs() + periodMs / 4);
        }
        return faults;
    }

    private boolean isInScope(Incident.Scope scope, Node first, Node node) {
        return switch (scope) {
            case ALONE -> false;
            case SOME_REPLICAS -> node.isReplicaOf(first) && dice.chance(0.5);
            case REPLICAS -> node.isReplicaOf(first);
            case SOME_NODES -> dice.chance(0.5);
            case ALL_NODES -> true;
        };
    }

    /** Mostly separates the victims from their replicas. Both sides tend to get clients, and some nodes may reach both. */
    private void addPartition(
            List<Fault> faults, FaultKind kind, Node first, List<Node> victims, long startMs, long durationMs) {
        List<Node> rest = nodes.stream()
                .filter(node -> !node.equals(first) && mix.allows(node, kind))
                .collect(Collectors.toCollection(ArrayList::new));
        List<Node> near = new ArrayList<>(List.of(first));
        List<Node> far = new ArrayList<>();
        Collections.shuffle(rest, dice.random());
        double bridges = dice.chance(0.25) ? 0.6 : 0;
        boolean nextIsNear = dice.chance(0.5);
        for (Node node : rest) {
            if (node.isReplicaOf(first)) {
                (victims.contains(node) && dice.chance(0.5) ? near : far).add(node);
            } else if (node.isSeed()) {
                (dice.chance(0.25) ? near : far).add(node);
            } else {
                (nextIsNear ? near : far).add(node);
                nextIsNear ^= dice.chance(0.8);
            }
            if (dice.chance(bridges)) {
                near.remove(node);
                far.remove(node);
            }
        }
        if (far.isEmpty() && !rest.isEmpty()) {
            far.add(dice.oneOf(rest));
            near.removeAll(far);
        }
        boolean inbound = kind == FaultKind.ONE_WAY_PARTITION && dice.chance(0.5);
        add(faults, kind, inbound ? far : near, inbound ? near : far, startMs, durationMs);
    }

    private void add(
            List<Fault> faults, FaultKind kind, List<Node> victims, List<Node> others, long startMs, long durationMs) {
        List<String> one = names(kind, victims);
        List<String> other = names(kind, others);
        if (!one.isEmpty() && !(kind.isPartition() && other.isEmpty())) {
            long lastsMs = kind.hasDuration() ? Math.min(durationMs, periodMs - startMs) : 0;
            faults.add(new Fault(kind, one, other, startMs, lastsMs, mix.amount(kind), null));
        }
    }

    private List<String> names(FaultKind kind, List<Node> group) {
        return group.stream()
                .filter(node -> mix.allows(node, kind))
                .map(Node::name)
                .toList();
    }
}
