package dev.starling.internal.junit.threads;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;

/** The monitors that the event loop holds. A task meets them only in a turn that the loop gives it while it waits for another lock. */
final class EventLoopMonitors {
    private final List<Object> entered = new ArrayList<>();
    private final Set<Object> held = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<Task> entrants = new ArrayList<>();

    /** Called on the event loop before it takes a monitor. */
    void enter(Object monitor) {
        while (!entered.isEmpty() && !Thread.holdsLock(entered.getLast())) {
            entered.removeLast();
        }
        entered.add(monitor);
    }

    /** Called on the event loop before it chooses a task for a turn. */
    void publish() {
        for (int i = 0; i < entered.size(); i++) {
            if (Thread.holdsLock(entered.get(i))) {
                held.add(entered.get(i));
            }
        }
    }

    /** Called on the event loop after that turn. The tasks that this wakes run after the loop's current event. */
    void withdraw() {
        held.clear();
        entrants.forEach(Task::wake);
    }

    boolean holds(Object monitor) {
        return !held.isEmpty() && held.contains(monitor);
    }

    /** Ends the caller's turn, and returns when the event loop no longer holds the monitor. */
    void awaitRelease(Object monitor, Task self) {
        entrants.add(self);
        try {
            self.awaitUninterruptibly(() -> !holds(monitor), Task.FOREVER, Thread.State.BLOCKED);
        } finally {
            entrants.remove(self);
        }
    }
}
