package dev.starling.internal.host.libp2p;

import java.util.ArrayDeque;
import java.util.Deque;

/** Runs tasks on the caller's thread, and defers one that is submitted during another until that has returned. Not thread-safe. */
final class SerialTasks {
    private final Deque<Runnable> later = new ArrayDeque<>();
    private boolean running;

    /** Returns true after the task and all that it caused have run, or false if it was deferred. */
    public boolean run(Runnable task) {
        later.add(task);
        if (running) {
            return false;
        }
        running = true;
        try {
            for (Runnable next = later.poll(); next != null; next = later.poll()) {
                next.run();
            }
        } finally {
            running = false;
        }
        return true;
    }
}
