package dev.starling.peer.protocol;

import java.util.random.RandomGenerator;

/**
 * An event loop, which runs the tasks, timers and I/O callbacks of links one at a time. Code on an event loop needs no
 * locks for that loop's state and must not block. In a simulation, the simulator's event queue runs all loops.
 */
public interface LinkLoop {
    /**
     * Runs a task on this loop, after the tasks submitted earlier. May be called from any thread. Tasks are discarded
     * once the world is closed.
     */
    void execute(Runnable task);

    /** Returns whether the caller is running on this loop. */
    boolean inLoop();

    /** Returns the monotonic time in nanoseconds, like {@code Env.nowNs}. May be called from any thread. */
    long nowNs();

    /** Returns the wall-clock time in milliseconds, like {@code Env.epochMs}. May be called from any thread. */
    long epochMs();

    /** Returns the source of randomness, like {@code Env.random}. Use it only on this loop. */
    RandomGenerator random();

    /** Returns a new timer that runs {@code task} on this loop. The timer is initially not set. */
    Timer timer(Runnable task);

    /** A one-shot timer that can be rescheduled. Use it only on its event loop. */
    interface Timer {
        /**
         * Sets the deadline in nanoseconds on the clock of {@link #nowNs()}, replacing any earlier one.
         * {@code Env.NEVER} cancels the timer. A deadline in the past fires as soon as possible, but never inside this
         * call.
         */
        void at(long deadlineNs);
    }
}
