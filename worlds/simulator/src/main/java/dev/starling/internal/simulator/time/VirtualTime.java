package dev.starling.internal.simulator.time;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** The clock and the event queue of a simulation, as its internal components use them. */
public interface VirtualTime {
    /** Returns the nanoseconds since the start. */
    long nowNs();

    /** Returns the monotonic clock of the host whose code is running. */
    default long localNs() {
        return context().clock().monotonicNs(nowNs());
    }

    /** Returns the virtual wall-clock time in milliseconds since 1970. */
    long epochMs();

    /** Schedules a task, which is recorded in the trace. The time must not be in the past. */
    void at(long timeNs, Runnable task);

    /** Schedules an event that is not recorded in the trace automatically. */
    void schedule(long timeNs, SimEvent event);

    /** Runs an event immediately after the current one, before all other events with the same time. */
    void soon(SimEvent event);

    /** Runs an event immediately if no event is running, and otherwise after the current one. */
    void now(SimEvent event);

    /** Records in the trace that a timer of a process is running. */
    void noteTask(@Nullable SimProcess process);

    /** Tells the trace's listener which handler runs. This does not change the hash. */
    void noteHandler(String name, Origin origin);

    /** Returns whether an event is running, in which case the caller is part of it. */
    boolean inEvent();

    /** Returns the time after the given duration, or {@link Long#MAX_VALUE} if that exceeds a hundred years. */
    long after(Duration duration);

    /** Runs until a condition is true, for at most the given time. Returns the final value of the condition. */
    boolean runUntil(BooleanSupplier done, Duration timeout);

    /** Returns the record of which thread and which peer are running. */
    ExecutionContext context();
}
