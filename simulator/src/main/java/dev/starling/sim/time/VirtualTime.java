package dev.starling.sim.time;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** The clock of a simulation and its queue of events, as the parts of the simulated world use them. */
public interface VirtualTime {
    /** Nanoseconds since the beginning. */
    long nowNs();

    /** Calendar time. */
    long epochMs();

    /** Runs a task at a time that is not past; it goes into the trace. */
    void at(long timeNs, Runnable task);

    /** The same for an event that writes into the trace what it wants to. */
    void schedule(long timeNs, Happening thing);

    /** After the event that happens now, at the same moment; before all others of this moment. */
    void soon(Happening thing);

    /** Now where nothing else happens, otherwise afterwards. */
    void now(Happening thing);

    /** The trace says that a task runs now. */
    void noteTask();

    /** Whether an event happens now: whoever asks is part of it. */
    boolean happening();

    /** The moment that comes a while after now; {@link Long#MAX_VALUE} for more than a hundred years. */
    long after(Duration duration);

    /** Runs until a condition holds, for at most a while; returns the condition. */
    boolean runUntil(BooleanSupplier done, Duration atMost);
}
