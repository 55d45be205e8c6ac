package dev.starling.internal.junit.threads;

import dev.starling.internal.simulator.handler.HeldMonitors;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The monitors of one task. Only entries are announced. Other tasks cannot notice an exit before the end of the turn, and then the JVM
 * tells which monitors the thread still holds.
 */
final class TaskMonitors implements HeldMonitors {
    private final Monitors monitors;
    private final Task task;
    private final List<Object> entered = new ArrayList<>();
    /** The monitors of which other tasks know this one as the owner. */
    private final List<Object> published = new ArrayList<>();

    /** The monitor in whose {@code wait} the task is. */
    @Nullable
    Object awaited;

    TaskMonitors(Monitors monitors, Task task) {
        this.monitors = monitors;
        this.task = task;
    }

    void enter(Object monitor) {
        while (!entered.isEmpty() && !Thread.holdsLock(entered.getLast())) {
            entered.removeLast();
        }
        entered.add(monitor);
    }

    boolean holdsOneOfJdk() {
        return List.copyOf(entered).stream()
                .anyMatch(monitor -> SwitchSafety.isLockedByJdk(monitor) && Thread.holdsLock(monitor));
    }

    boolean hasEntered(Object monitor) {
        return Thread.holdsLock(monitor) && contains(entered, monitor);
    }

    @SuppressWarnings("ReferenceEquality") // A monitor belongs to one object.
    private static boolean contains(List<Object> objects, Object wanted) {
        for (Object object : objects) {
            if (object == wanted) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void publish() {
        if (entered.isEmpty() && published.isEmpty()) {
            return;
        }
        monitors.updating = true;
        try {
            update();
        } finally {
            monitors.updating = false;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void update() {
        entered.removeIf(monitor -> !Thread.holdsLock(monitor));
        List<Object> before = List.copyOf(published);
        published.clear();
        for (Object monitor : entered) {
            if (monitor != awaited) {
                published.add(monitor);
                monitors.acquired(monitor, task);
            }
        }
        for (Object monitor : before) {
            if (!contains(published, monitor)) {
                monitors.released(monitor);
            }
        }
    }

    @Override
    public boolean holdsAny() {
        return !published.isEmpty();
    }

    @Override
    public @Nullable Object awaited() {
        return awaited;
    }

    @Override
    public boolean postponesTurn(Runnable retry) {
        return awaited != null && monitors.postponeWhileOwned(awaited, task, retry);
    }
}
