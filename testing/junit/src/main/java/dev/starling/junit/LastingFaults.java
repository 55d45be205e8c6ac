package dev.starling.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/** Chooses the replicas that stay down or cut off after the other faults of one seed have ended. */
final class LastingFaults {
    private static final List<FaultKind> KINDS = List.of(FaultKind.CRASH, FaultKind.KILL, FaultKind.OUTAGE);

    /** The number of nodes of a group that the application claims to do without. */
    record Tolerance(int count, List<Node> replicas) {}

    private final Dice dice;
    private final Set<FaultKind> allowed;
    private final NavigableMap<Long, List<Tolerance>> losses = new TreeMap<>();
    private final List<Node> lost = new ArrayList<>();

    LastingFaults(Dice dice, Set<FaultKind> allowed, List<Tolerance> tolerances, long periodMs) {
        this.dice = dice;
        this.allowed = allowed;
        for (Tolerance tolerance : tolerances) {
            // The limit is the hardest case. A late loss meets the replicas in the state that the other faults have
            // left.
            long count = dice.chance(0.7) ? tolerance.count() : dice.uniform(0, tolerance.count());
            for (long i = 0; i < count; i++) {
                long startMs = dice.chance(0.7) ? periodMs - 1 : dice.uniform(0, periodMs - 1);
                losses.computeIfAbsent(startMs, time -> new ArrayList<>()).add(tolerance);
            }
        }
    }

    Set<Long> timesMs() {
        return losses.keySet();
    }

    /** Returns the faults that begin at this time. They prefer the busiest replica, which is often the leader. */
    List<Fault> at(long nowMs) {
        List<Fault> faults = new ArrayList<>();
        for (Tolerance tolerance : losses.getOrDefault(nowMs, List.of())) {
            int preference = dice.chance(0.7) ? 8 : 0;
            dice.weighted(
                            tolerance.replicas(),
                            node -> lost.contains(node) || kinds(node).isEmpty()
                                    ? 0
                                    : StrictMath.pow(1 + node.activity.load(), preference))
                    .ifPresent(node -> {
                        lost.add(node);
                        faults.add(new Fault(
                                dice.oneOf(kinds(node)),
                                List.of(node.name()),
                                List.of(),
                                nowMs,
                                Fault.FOREVER_MS,
                                0,
                                null));
                    });
        }
        return faults;
    }

    private List<FaultKind> kinds(Node node) {
        return KINDS.stream()
                .filter(kind -> allowed.contains(kind) && node.canHave(kind))
                .toList();
    }
}
