package dev.starling.internal.simulator.handler;

import org.jspecify.annotations.Nullable;

/** What an agent knows about the monitors of one handler. A paused thread keeps its real monitors, so turns must respect them. */
public interface HeldMonitors {
    /** Tells other tasks which monitors the handler holds. Called on the handler's thread at the end of each turn. */
    void publish();

    boolean holdsAny();

    /** Returns the monitor that the handler releases while it pauses, because it is in {@code Object.wait}, or null. */
    @Nullable
    Object awaited();

    /** Returns whether another task holds the awaited monitor. In that case, {@code retry} runs after its release. */
    boolean postponesTurn(Runnable retry);
}
