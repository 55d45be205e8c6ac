package dev.starling.documents;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Lets the event loop give up on a document's monitor while the application holds it for a long edit. A monitor has no
 * timed wait, so both take this lock before the monitor. This class is thread-safe.
 */
final class EditGate {
    private static final long LOOP_WAIT_MS = 20;

    /** The lock is fair, so that a series of short edits cannot keep the event loop out. */
    private final Lock gate = new ReentrantLock(true);

    private final Object monitor;

    EditGate(Object monitor) {
        this.monitor = monitor;
    }

    /** Runs an application's edit under the monitor. */
    void edit(Runnable edit) {
        if (Thread.holdsLock(monitor)) {
            // Taking the gate after the monitor would invert the lock order.
            edit.run();
            return;
        }
        gate.lock();
        try {
            synchronized (monitor) {
                edit.run();
            }
        } finally {
            gate.unlock();
        }
    }

    /** Runs periodic work unless an edit takes too long, and returns whether it ran. The work takes the monitor itself. */
    boolean runUnlessEditing(Runnable work) {
        try {
            if (!gate.tryLock() && !gate.tryLock(LOOP_WAIT_MS, TimeUnit.MILLISECONDS)) {
                return false;
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        try {
            work.run();
            return true;
        } finally {
            gate.unlock();
        }
    }
}
