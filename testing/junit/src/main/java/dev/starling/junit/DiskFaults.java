package dev.starling.junit;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Gives the faults of the disk a fair share. {@link FaultMix} favours crashes and partitions, so half of the seeds add a few incidents of
 * one of these kinds, on nodes that use their disk. The seed's other faults then meet the state that they leave.
 */
final class DiskFaults {
    private static final List<FaultKind> KINDS =
            List.of(FaultKind.DISK_ERROR, FaultKind.DISK_FULL, FaultKind.CRASH_DURING_WRITE);

    private final Dice dice;
    private final FaultMix mix;
    private final Incidents incidents;
    private final List<Node> nodes;
    private final long periodMs;
    private final List<FaultKind> preference = new ArrayList<>(KINDS);
    private final NavigableSet<Long> timesMs = new TreeSet<>();

    DiskFaults(Dice dice, Set<FaultKind> allowed, List<Node> nodes, long periodMs) {
        this.dice = dice;
        this.nodes = nodes;
        this.periodMs = periodMs;
        mix = new FaultMix(dice, allowed, /* even= */ true);
        incidents = new Incidents(dice, mix, nodes, periodMs);
        Collections.shuffle(preference, dice.random());
        for (long left = dice.chance(0.5) ? dice.uniform(1, 3) : 0; left > 0; left--) {
            timesMs.add(dice.uniform(periodMs / 10, periodMs * 8 / 10));
        }
    }

    Set<Long> timesMs() {
        return timesMs;
    }

    /** Returns the faults that begin at this time. */
    List<Fault> at(long nowMs) {
        if (!timesMs.contains(nowMs)) {
            return List.of();
        }
        for (FaultKind kind : preference) {
            List<Node> victims = nodes.stream()
                    .filter(node -> node.activity.usesDisk() && mix.allows(node, kind))
                    .toList();
            if (!victims.isEmpty()) {
                Incident incident = incidents.draw(List.of(kind), dice.logUniform(periodMs / 60, periodMs / 6));
                return incidents.faults(incident, dice.oneOf(victims), nowMs);
            }
        }
        return List.of();
    }
}
