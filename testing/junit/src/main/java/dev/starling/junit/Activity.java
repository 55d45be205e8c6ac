package dev.starling.junit;

import dev.starling.internal.host.faults.StreamFaults.Outcome;
import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.step.StepListener;
import java.util.EnumMap;
import java.util.Map;

/** Follows the steps of one node, and keeps what the search needs to know about it. */
final class Activity implements StepListener {
    /** The time in which the weight of a task's turn decays to 1/e. */
    private static final double MEMORY_MS = 3_000;

    private final Node node;
    private final ScheduleInjector injector;
    private final Map<Step, Integer> stepsInInstant = new EnumMap<>(Step.class);
    private long instantMs = Long.MIN_VALUE;
    private double load;
    private long loadMs;
    private boolean usesDisk;
    private long firstClockReadMs = Long.MAX_VALUE;
    private boolean readsWallClock;
    private boolean frozen;

    Activity(Node node, ScheduleInjector injector) {
        this.node = node;
        this.injector = injector;
    }

    @Override
    public Outcome step(Step step, String name) {
        usesDisk |= step == Step.DISK;
        if (!injector.isActive()) {
            return Outcome.PROCEED;
        }
        long nowMs = injector.nowMs();
        if (nowMs != instantMs) {
            instantMs = nowMs;
            stepsInInstant.clear();
        }
        if (step == Step.TASK) {
            load = load() + 1;
            loadMs = nowMs;
        }
        return injector.step(node, new Trigger(node.name(), step, stepsInInstant.merge(step, 1, Integer::sum)), name);
    }

    /** A single read does not count, because it may belong to an initialization that happens only in the JVM's first run. */
    @Override
    public void wallClockRead() {
        if (injector.isActive()) {
            firstClockReadMs = Math.min(firstClockReadMs, injector.nowMs());
            readsWallClock = injector.nowMs() > firstClockReadMs;
        }
    }

    @Override
    public void frozen(boolean value) {
        frozen = value;
    }

    /** Returns about the number of turns that the node's tasks have had in the last seconds. */
    double load() {
        return load * StrictMath.exp((loadMs - injector.nowMs()) / MEMORY_MS);
    }

    boolean usesDisk() {
        return usesDisk;
    }

    boolean readsWallClock() {
        return readsWallClock;
    }

    boolean isFrozen() {
        return frozen;
    }
}
