package dev.starling.internal.junit.threads;

import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import java.util.concurrent.locks.AbstractQueuedLongSynchronizer;
import java.util.concurrent.locks.AbstractQueuedSynchronizer;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the blockers that the JDK's locks and futures pass to {@code park}. JDK 21 and 25 have the same fields. */
public final class JdkLocks {
    private JdkLocks() {}

    /** Returns the thread that holds a lock exclusively or computes a future, or null. */
    static @Nullable Thread holder(@Nullable Object blocker) {
        return switch (blocker) {
            case AbstractOwnableSynchronizer lock -> (Thread) JdkMembers.get(lock, "exclusiveOwnerThread");
            case FutureTask<?> future when !future.isDone() -> (Thread) JdkMembers.get(future, "runner");
            case null, default -> null;
        };
    }

    /** Returns the name of the class that the application knows, such as {@code ReentrantLock}. */
    static String name(Object blocker) {
        return blocker.getClass().getNestHost().getSimpleName();
    }

    /** Returns whether a thread outside the run is using the blocker, and will soon be done with it. */
    static boolean isBusyOutside(Object blocker, Predicate<Thread> isInRun) {
        Class<?> host = blocker.getClass().getNestHost();
        if (host == ConcurrentHashMap.class || schedulesVirtualThreads(blocker)) {
            return true;
        }
        Thread holder = blocker instanceof AbstractOwnableSynchronizer ? holder(blocker) : null;
        if (holder != null) {
            // The holder may have released the lock and ended since it was read. Only a lock that a dead thread
            // still holds stays taken.
            return !isInRun.test(holder) && (holder.isAlive() || !holder.equals(holder(blocker)));
        }
        // A lock without a holder is being taken or released, unless the run has yet to resume the first in its queue.
        if (host == ReentrantLock.class && blocker instanceof AbstractQueuedSynchronizer lock) {
            Thread first = lock.getFirstQueuedThread();
            return first == null || first.equals(Thread.currentThread()) || !isInRun.test(first);
        }
        return false;
    }

    /** Returns whether an object is the JDK's pool of carrier threads, or another of its internal executors. */
    public static boolean schedulesVirtualThreads(Object executor) {
        return executor instanceof ForkJoinPool pool
                ? pool.getFactory().getClass().getName().startsWith("java.lang.VirtualThread")
                : executor.getClass().getName().startsWith("jdk.internal.misc.");
    }

    static boolean isQueued(Object lock, Thread thread) {
        return switch (lock) {
            case AbstractQueuedSynchronizer queue -> queue.isQueued(thread);
            case AbstractQueuedLongSynchronizer queue -> queue.isQueued(thread);
            default -> false;
        };
    }

    /** Removes the calling thread from the queues of a condition and of its lock. */
    static void leaveQueues(Object blocker) {
        Object lock = blocker;
        if (blocker instanceof AbstractQueuedSynchronizer.ConditionObject
                || blocker instanceof AbstractQueuedLongSynchronizer.ConditionObject) {
            Object node = ownNode(JdkMembers.get(blocker, "firstWaiter"), "nextWaiter");
            if (node != null) {
                JdkMembers.set(node, "status", 0);
            }
            lock = Objects.requireNonNull(JdkMembers.get(blocker, "this$0"));
        }
        if (lock instanceof AbstractQueuedSynchronizer || lock instanceof AbstractQueuedLongSynchronizer) {
            Object node = ownNode(JdkMembers.get(lock, "tail"), "prev");
            if (node != null) {
                JdkMembers.call(lock, "cancelAcquire", node, false, false);
            }
        }
    }

    private static @Nullable Object ownNode(@Nullable Object first, String link) {
        Object node = first;
        while (node != null && !Thread.currentThread().equals(JdkMembers.get(node, "waiter"))) {
            node = JdkMembers.get(node, link);
        }
        return node;
    }
}
