package dev.starling.internal.simulator.time;

import dev.starling.internal.host.faults.StreamFaults.Outcome;
import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.step.StepListener;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One run of a peer or a program, from its start to its crash. Handlers, callbacks and the tasks that they spawn belong to it. */
public final class SimProcess {
    private final HostClock clock;
    private final List<Runnable> resources = new ArrayList<>(1);
    private boolean crashed;
    private @Nullable StepListener listener;

    public SimProcess(HostClock clock) {
        this.clock = clock;
    }

    public HostClock clock() {
        return clock;
    }

    public boolean crashed() {
        return crashed;
    }

    public void listen(StepListener value) {
        listener = value;
    }

    /** Returns the listener for this process's steps, unless the process has ended. */
    public @Nullable StepListener listener() {
        return crashed ? null : listener;
    }

    public Outcome report(Step step, String name) {
        StepListener present = listener();
        return present == null ? Outcome.PROCEED : present.step(step, name);
    }

    /** Reports a step, and returns whether it fails. */
    public boolean fails(Step step, String name) {
        return report(step, name) != Outcome.PROCEED;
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
