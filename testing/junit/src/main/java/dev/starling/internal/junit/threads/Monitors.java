package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.simulator.handler.SimHandler;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes tasks wait for monitors in virtual time. A task still takes the real monitor, but only when no paused task holds it. Tasks get
 * a monitor in the order of their arrival, so that a loop which sleeps inside one does not starve the others.
 */
public final class Monitors {
    /** A monitor that a paused task holds or waits for. */
    private static final class Monitor {
        final Deque<Task> entrants = new ArrayDeque<>();
        final Deque<Task> waitSet = new ArrayDeque<>();
        final List<Runnable> postponedTurns = new ArrayList<>();

        @Nullable
        Task owner;

        void wakeFirstEntrant() {
            if (owner == null && !entrants.isEmpty()) {
                entrants.getFirst().wake();
            }
        }
    }

    private final RunScope scope;
    private final Tasks tasks;
    private final TaskSwitches switches;
    private final IdentityHashMap<Object, Monitor> inUse = new IdentityHashMap<>();
    /** Class loading takes monitors. Those are ignored while an update of this model causes it. */
    boolean updating;

    Monitors(RunScope scope, Tasks tasks, TaskSwitches switches) {
        this.scope = scope;
        this.tasks = tasks;
        this.switches = switches;
    }

    /** Returns when the caller can take the real monitor of an object without waiting for another task of this run. */
    public void enter(Object object) {
        if (updating || Thread.holdsLock(object)) {
            return;
        }
        awaitOtherTasks(object);
        while (switches.eventLoopMonitors.holds(object)) {
            switches.eventLoopMonitors.awaitRelease(object, tasks.self());
            awaitOtherTasks(object);
        }
        updating = true;
        try {
            TaskMonitors own = own();
            if (own != null) {
                own.enter(object);
            } else {
                switches.eventLoopMonitors.enter(object);
            }
        } finally {
            updating = false;
        }
    }

    private void awaitOtherTasks(Object object) {
        Monitor monitor = inUse.isEmpty() ? null : inUse.get(object);
        if (monitor != null) {
            contend(object, monitor);
        }
    }

    /** Returns the monitors of the caller, or null if it is not a handler. */
    private @Nullable TaskMonitors own() {
        SimHandler handler = SimHandler.current();
        if (handler == null) {
            return null;
        }
        Task task = tasks.self();
        if (task.monitors == null) {
            task.monitors = new TaskMonitors(this, task);
            handler.trackMonitors(task.monitors);
        }
        return task.monitors;
    }

    private void contend(Object object, Monitor monitor) {
        if (!scope.mayBlock()) {
            for (Task owner = monitor.owner; owner != null; owner = monitor.owner) {
                switches.advanceForEventLoop(
                        "a monitor that " + tasks.describe(owner.handler) + " holds while it waits");
            }
            return;
        }
        Task self = tasks.self();
        if (monitor.entrants.isEmpty() && (monitor.owner == null || monitor.owner.equals(self))) {
            return;
        }
        monitor.entrants.add(self);
        try {
            tasks.deadlocks.waitsFor(self, resource(object, monitor));
            self.awaitUninterruptibly(
                    () -> monitor.owner == null && self.equals(monitor.entrants.peek()),
                    Task.FOREVER,
                    Thread.State.BLOCKED);
        } finally {
            self.needed = null;
            monitor.entrants.remove(self);
            monitor.wakeFirstEntrant();
            forgetIfUnused(object, monitor);
        }
    }

    private static Task.Resource resource(Object object, Monitor monitor) {
        String type = object instanceof Class<?> locked
                ? "the class " + locked.getName()
                : "a " + object.getClass().getName();
        return new Task.Resource("the monitor of " + type, () -> monitor.owner == null ? null : monitor.owner.thread);
    }

    private Monitor obtain(Object object) {
        return inUse.computeIfAbsent(object, absent -> new Monitor());
    }

    private void forgetIfUnused(Object object, Monitor monitor) {
        if (monitor.owner == null && monitor.entrants.isEmpty() && monitor.waitSet.isEmpty()) {
            inUse.remove(object, monitor);
        }
    }

    void acquired(Object object, Task owner) {
        obtain(object).owner = owner;
    }

    void released(Object object) {
        Monitor monitor = obtain(object);
        monitor.owner = null;
        monitor.postponedTurns.forEach(Runnable::run);
        monitor.postponedTurns.clear();
        monitor.wakeFirstEntrant();
        forgetIfUnused(object, monitor);
    }

    /** A task that returns from {@code wait} takes the real monitor at once, so it gets no turn while another task holds it. */
    boolean postponeWhileOwned(Object object, Task task, Runnable retry) {
        Monitor monitor = inUse.get(object);
        if (monitor == null || monitor.owner == null) {
            return false;
        }
        monitor.postponedTurns.add(retry);
        tasks.deadlocks.waitsFor(task, resource(object, monitor));
        return true;
    }

    /**
     * Performs {@code Object.wait}.
     *
     * @param timeoutMs 0 for no limit
     * @return false if the caller is no handler, or its entry of the monitor was not announced
     */
    public boolean await(Object object, long timeoutMs) throws InterruptedException {
        TaskMonitors own = own();
        if (own == null || !own.hasEntered(object)) {
            return false;
        }
        Task self = tasks.self();
        Monitor monitor = obtain(object);
        monitor.waitSet.add(self);
        own.awaited = object;
        boolean notified;
        try {
            self.await(
                    () -> !monitor.waitSet.contains(self),
                    timeoutMs == 0 ? Task.FOREVER : Duration.ofMillis(timeoutMs));
        } finally {
            own.awaited = null;
            self.needed = null;
            notified = !monitor.waitSet.remove(self);
            forgetIfUnused(object, monitor);
        }
        if (!notified && Thread.interrupted()) {
            throw new InterruptedException();
        }
        return true;
    }

    /** Performs {@code notify} or {@code notifyAll}. */
    public void wake(Object object, boolean all) {
        Monitor monitor = Thread.holdsLock(object) ? inUse.get(object) : null;
        if (monitor == null) {
            return;
        }
        for (int left = all ? monitor.waitSet.size() : Math.min(1, monitor.waitSet.size()); left > 0; left--) {
            monitor.waitSet.remove().wake();
        }
        forgetIfUnused(object, monitor);
    }
}
