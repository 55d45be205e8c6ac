package dev.starling.sim.time;

import java.util.ArrayList;
import java.util.List;

/** One run of a peer or a program, from its start to its crash. Handlers, callbacks and the tasks that they spawn belong to it. */
public final class SimProcess {
    private final HostClock clock;
    private final List<Runnable> resources = new ArrayList<>(1);
    private boolean crashed;

    public SimProcess(HostClock clock) {
        this.clock = clock;
    }

    public HostClock clock() {
        return clock;
    }

    public boolean crashed() {
        return crashed;
    }

    /** Registers the release of a resource, such as a socket, that does not outlive a crash. */
    public void onCrash(Runnable release) {
        resources.add(release);
    }

    public void crash() {
        if (!crashed) {
            crashed = true;
            List.copyOf(resources).forEach(Runnable::run);
            resources.clear();
        }
    }
}
