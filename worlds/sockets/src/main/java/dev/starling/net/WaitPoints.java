package dev.starling.net;

import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The wait points of one peer or world. Closing it wakes all waiting threads. Later waits return at once, so that cleanup can run, but they
 * throw in a thread that keeps waiting.
 */
final class WaitPoints {
    /** A timeout of at least this length is treated as infinite. */
    private static final long FOR_EVER_NS = Duration.ofDays(365).toNanos();

    /** The number of waits that a platform thread may attempt after closing. It is more than the cleanup of an application needs. */
    private static final int FUTILE_WAITS_MAX = 1_000;

    /** The same for a virtual thread. There may be thousands, and they share their carriers with the threads that close the peers. */
    private static final int FUTILE_VIRTUAL_WAITS_MAX = 16;

    /** The longest pause of a thread that catches the exception and waits again. */
    private static final long PAUSE_NS = Duration.ofMillis(100).toNanos();

    /** The number of times that a thread has waited since closing. */
    @SuppressWarnings("ThreadLocalUsage") // The count belongs to this world only.
    private final ThreadLocal<int[]> futileWaits = ThreadLocal.withInitial(() -> new int[1]);

    private final BooleanSupplier onEventLoop;
    private final Set<Point> waiting = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /**
     * Creates an instance.
     *
     * @param onEventLoop returns whether the calling thread is an event loop, which must not wait
     */
    WaitPoints(BooleanSupplier onEventLoop) {
        this.onEventLoop = onEventLoop;
    }

    WaitPoint point() {
        return new Point();
    }

    void close() {
        closed = true;
        waiting.forEach(Point::signal);
    }

    /**
     * Throws if a thread keeps waiting in a closed world. A handler that mistakes the immediate return for a timeout
     * would otherwise spin forever.
     */
    private void failIfSpinning(long timeoutNs) {
        int excess = ++futileWaits.get()[0]
                - (Thread.currentThread().isVirtual() ? FUTILE_VIRTUAL_WAITS_MAX : FUTILE_WAITS_MAX);
        if (excess > 1 && !onEventLoop.getAsBoolean()) {
            pause(Math.min(timeoutNs, PAUSE_NS));
        }
        if (excess > 0) {
            throw Subcode.WAIT_AFTER_CLOSE.exception(
                    PeerException.Code.CLOSED, "the peer or its world is closed; open another");
        }
    }

    /** Closing interrupts all tasks, and an interrupted thread would not park. */
    private static void pause(long durationNs) {
        boolean interrupted = false;
        long endNs = System.nanoTime() + durationNs;
        for (long leftNs = durationNs; leftNs > 0; leftNs = endNs - System.nanoTime()) {
            interrupted |= Thread.interrupted();
            LockSupport.parkNanos(leftNs);
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a duration in nanoseconds, saturated at the largest long. */
    static long saturatedNs(Duration duration) {
        return duration.compareTo(Duration.ofNanos(Long.MAX_VALUE)) >= 0 ? Long.MAX_VALUE : duration.toNanos();
    }

    private final class Point implements WaitPoint {
        private final ReentrantLock lock = new ReentrantLock();
        private final Condition changed = lock.newCondition();
        private volatile long changes;

        /** Written under the lock. */
        private volatile int waiters;

        @Override
        public boolean await(BooleanSupplier done, Duration timeout) {
            // Usually the condition already holds, because streams check it before each read and write.
            return done.getAsBoolean() || awaitChanges(done, saturatedNs(timeout));
        }

        private boolean awaitChanges(BooleanSupplier done, long timeoutNs) {
            long beganNs = System.nanoTime();
            countWaiters(1);
            try {
                while (true) {
                    // Read the counter first, and evaluate the condition outside the lock. The condition may take locks
                    // that signalling threads hold.
                    long seen = changes;
                    if (done.getAsBoolean()) {
                        return true;
                    }
                    long leftNs = timeoutNs - (System.nanoTime() - beganNs);
                    if (closed && timeoutNs > 0) {
                        failIfSpinning(timeoutNs);
                    }
                    if (closed || leftNs <= 0) {
                        return false;
                    }
                    if (onEventLoop.getAsBoolean()) {
                        throw new IllegalStateException(
                                "a blocking call on the peer's event loop would deadlock; move the call into a task"
                                        + " that World.spawn starts");
                    }
                    InterruptedException interrupted = untilChanged(seen, leftNs);
                    if (interrupted != null) {
                        if (closed || done.getAsBoolean()) {
                            return done.getAsBoolean();
                        }
                        throw new PeerException(
                                PeerException.Code.INTERRUPTED,
                                "the operation was cancelled before it finished, because its thread was interrupted while it waited",
                                interrupted);
                    }
                }
            } finally {
                countWaiters(-1);
            }
        }

        @SuppressWarnings("NonAtomicVolatileUpdate")
        private void countWaiters(int more) {
            lock.lock();
            try {
                waiters += more;
                if (waiters == 0) {
                    waiting.remove(this);
                } else {
                    waiting.add(this);
                }
            } finally {
                lock.unlock();
            }
        }

        /** Waits for a signal. Returns the exception if the thread was interrupted, and null otherwise. */
        private @Nullable InterruptedException untilChanged(long seen, long leftNs) {
            lock.lock();
            try {
                long left = leftNs;
                while (changes == seen && left > 0) {
                    if (left >= FOR_EVER_NS) {
                        changed.await(); // This avoids a timer that would only be cancelled.
                    } else {
                        left = changed.awaitNanos(left);
                    }
                }
                return null;
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return e;
            } finally {
                lock.unlock();
            }
        }

        @Override
        @SuppressWarnings("NonAtomicVolatileUpdate")
        public void signal() {
            // A thread registers as a waiter before it checks its condition, so it sees the caller's change.
            if (waiters == 0) {
                return;
            }
            lock.lock();
            try {
                changes++;
                changed.signalAll();
            } finally {
                lock.unlock();
            }
        }
    }
}
