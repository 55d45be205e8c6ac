package dev.starling.sim.time;

/** One run of a peer, from its start to its crash. Handlers, callbacks and the tasks that they spawn belong to it. */
public final class SimProcess {
    private boolean crashed;

    public boolean crashed() {
        return crashed;
    }

    public void markCrashed() {
        crashed = true;
    }
}
