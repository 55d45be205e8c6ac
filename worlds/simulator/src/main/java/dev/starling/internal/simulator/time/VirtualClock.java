package dev.starling.internal.simulator.time;

import dev.starling.internal.simulator.step.StepListener;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;

/** The wall clock of the simulated host whose code reads it. */
public final class VirtualClock extends Clock {
    private final VirtualTime time;
    private final ZoneId zone;

    public VirtualClock(VirtualTime time, ZoneId zone) {
        this.time = time;
        this.zone = zone;
    }

    ExecutionContext context() {
        return time.context();
    }

    @Override
    public Instant instant() {
        SimProcess reader = time.context().process();
        StepListener listener = reader == null ? null : reader.listener();
        if (listener != null) {
            listener.wallClockRead();
        }
        return Instant.ofEpochMilli(time.context().clock().epochMs(time.epochMs()));
    }

    @Override
    public ZoneId getZone() {
        return zone;
    }

    @Override
    public Clock withZone(ZoneId other) {
        return new VirtualClock(time, other);
    }
}
