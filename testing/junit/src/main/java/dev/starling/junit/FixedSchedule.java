package dev.starling.junit;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The faults of a replay code. */
final class FixedSchedule implements FaultSource {
    private final List<Fault> faults;
    private final int[] stepsSeen;

    FixedSchedule(List<Fault> faults) {
        this.faults = faults;
        stepsSeen = new int[faults.size()];
    }

    @Override
    public SortedSet<Long> timesMs() {
        return timed().map(Fault::startMs).collect(Collectors.toCollection(TreeSet::new));
    }

    @Override
    public List<Fault> atTime(long nowMs) {
        return timed().filter(fault -> fault.startMs() == nowMs).toList();
    }

    private Stream<Fault> timed() {
        return faults.stream().filter(fault -> fault.trigger() == null);
    }

    @Override
    public List<Fault> atStep(Node node, Trigger step, String name, long nowMs) {
        List<Fault> due = new ArrayList<>();
        for (int i = 0; i < faults.size(); i++) {
            Fault fault = faults.get(i);
            Trigger trigger = fault.trigger();
            if (trigger != null
                    && trigger.step() == step.step()
                    && nowMs >= fault.startMs()
                    && trigger.node().equals(step.node())
                    && ++stepsSeen[i] == trigger.number()) {
                due.add(fault);
            }
        }
        return due;
    }

    @Override
    public List<Fault> schedule() {
        return faults;
    }
}
