package dev.starling.sim.time;

/** An event of the simulator's own; what it does goes into the trace only where it says so. */
public interface Happening {
    void happen();
}
