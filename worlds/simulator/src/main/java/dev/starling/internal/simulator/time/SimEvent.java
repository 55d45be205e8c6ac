package dev.starling.internal.simulator.time;

/** An internal simulator event. Unlike a task, it appears in the trace only if it records itself. */
public interface SimEvent {
    void fire();
}
