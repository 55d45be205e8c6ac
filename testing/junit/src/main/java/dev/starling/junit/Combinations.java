package dev.starling.junit;

import dev.starling.internal.simulator.step.Step;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;

/** Finds the situations that the faults of a run have caused together. */
final class Combinations {
    static final String MISSED_STEP = "a fault whose step never occurred";

    private static final long RECOVERY_MS = 2_000;
    private static final long RAPID_MS = 10_000;

    private Combinations() {}

    /** Returns whether each situation has occurred. The faults have their actual times. */
    static Map<String, Boolean> of(List<Fault> faults, List<Node> nodes) {
        List<Fault> temporary = faults.stream()
                .filter(fault -> !fault.kind().isPermanent() && fault.kind() != FaultKind.TASK_SWITCH)
                .toList();
        List<Fault> stops =
                faults.stream().filter(fault -> fault.kind().endsProcess()).toList();
        List<Set<String>> down =
                stops.stream().map(stop -> victimsAt(stop.startMs(), stops)).toList();
        Map<String, Boolean> reached = new HashMap<>();
        reached.put("several nodes down", down.stream().anyMatch(names -> names.size() > 1));
        reached.put(
                "all nodes down",
                down.stream()
                        .anyMatch(names ->
                                nodes.stream().allMatch(node -> node.isSeed() || names.contains(node.name()))));
        for (Node node : nodes) {
            List<String> replicas =
                    nodes.stream().filter(node::isReplicaOf).map(Node::name).toList();
            if (replicas.size() > 1) {
                reached.merge(
                        "all replicas down",
                        down.stream().anyMatch(names -> names.containsAll(replicas)),
                        Boolean::logicalOr);
            }
        }
        reached.put("three restarts in 10 s", occurs(stops, 3, (one, other) -> starts(other, one.startMs(), RAPID_MS)));
        reached.put(
                "a fault during recovery",
                occurs(temporary, 1, (one, other) -> starts(other, one.endMs() + 1, RECOVERY_MS)));
        reached.put(
                "two kinds on one node",
                occurs(
                        temporary,
                        1,
                        (one, other) -> one.kind() != other.kind() && starts(other, one.startMs(), one.durationMs())));
        faults.stream()
                .map(Fault::trigger)
                .filter(trigger -> trigger != null && trigger.step() != Step.SWITCH)
                .forEach(trigger -> reached.put("a fault at a " + Trigger.code(trigger.step()) + " step", true));
        if (faults.stream().anyMatch(Fault::isLasting)) {
            reached.put("a replica that stays unavailable", true);
        }
        return reached;
    }

    private static Set<String> victimsAt(long timeMs, List<Fault> faults) {
        return faults.stream()
                .filter(fault -> fault.startMs() <= timeMs && timeMs <= fault.endMs())
                .flatMap(fault -> fault.nodes().stream())
                .collect(Collectors.toSet());
    }

    private static boolean starts(Fault fault, long fromMs, long withinMs) {
        return fault.startMs() >= fromMs && fault.startMs() < fromMs + withinMs;
    }

    /** Returns whether some fault has at least the given number of related faults on one of its nodes. */
    private static boolean occurs(List<Fault> faults, int count, BiPredicate<Fault, Fault> related) {
        for (Fault one : faults) {
            for (String node : one.nodes()) {
                if (faults.stream()
                                .filter(other -> related.test(one, other)
                                        && other.nodes().contains(node))
                                .count()
                        >= count) {
                    return true;
                }
            }
        }
        return false;
    }
}
