package dev.starling.internal.junit.agent;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

import dev.starling.internal.junit.threads.JdkMembers;
import java.util.Objects;
import java.util.Timer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.PriorityBlockingQueue;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import org.jspecify.annotations.Nullable;

/** Creates an empty pool or timer with the settings of another. */
final class PoolCopies {
    private PoolCopies() {}

    static Object of(Object pool) {
        return switch (pool) {
            case ScheduledThreadPoolExecutor scheduled -> ofScheduled(scheduled);
            case ThreadPoolExecutor executor -> ofExecutor(executor);
            case ForkJoinPool common
            when common.equals(ForkJoinPool.commonPool()) -> new ForkJoinPool(ThreadHooks.PROCESSORS);
            case ForkJoinPool other ->
                new ForkJoinPool(
                        other.getParallelism(),
                        other.getFactory(),
                        other.getUncaughtExceptionHandler(),
                        other.getAsyncMode());
            default -> new Timer(/* isDaemon= */ true);
        };
    }

    private static ScheduledThreadPoolExecutor ofScheduled(ScheduledThreadPoolExecutor original) {
        ScheduledThreadPoolExecutor copy =
                new ScheduledThreadPoolExecutor(
                        original.getCorePoolSize(),
                        original.getThreadFactory(),
                        original.getRejectedExecutionHandler()) {
                    @Override
                    protected void beforeExecute(Thread thread, Runnable task) {
                        JdkMembers.call(original, "beforeExecute", thread, task);
                    }

                    @Override
                    protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
                        JdkMembers.call(original, "afterExecute", task, thrown);
                    }
                };
        copy.setRemoveOnCancelPolicy(original.getRemoveOnCancelPolicy());
        copy.setExecuteExistingDelayedTasksAfterShutdownPolicy(
                original.getExecuteExistingDelayedTasksAfterShutdownPolicy());
        copy.setContinueExistingPeriodicTasksAfterShutdownPolicy(
                original.getContinueExistingPeriodicTasksAfterShutdownPolicy());
        return copy;
    }

    private static ThreadPoolExecutor ofExecutor(ThreadPoolExecutor original) {
        ThreadPoolExecutor copy =
                new ThreadPoolExecutor(
                        original.getCorePoolSize(),
                        original.getMaximumPoolSize(),
                        original.getKeepAliveTime(NANOSECONDS),
                        NANOSECONDS,
                        emptyQueue(original),
                        original.getThreadFactory(),
                        original.getRejectedExecutionHandler()) {
                    @Override
                    protected void beforeExecute(Thread thread, Runnable task) {
                        JdkMembers.call(original, "beforeExecute", thread, task);
                    }

                    @Override
                    protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
                        JdkMembers.call(original, "afterExecute", task, thrown);
                    }
                };
        copy.allowCoreThreadTimeOut(original.allowsCoreThreadTimeOut());
        return copy;
    }

    @SuppressWarnings("unchecked") // The field has this type. Its getter would return the queue of the copy.
    private static BlockingQueue<Runnable> emptyQueue(ThreadPoolExecutor original) {
        var queue = (BlockingQueue<Runnable>) Objects.requireNonNull(JdkMembers.get(original, "workQueue"));
        int capacity = Math.clamp((long) queue.remainingCapacity() + queue.size(), 0, Integer.MAX_VALUE);
        if (queue instanceof PriorityBlockingQueue<Runnable> sorted) {
            return new PriorityBlockingQueue<>(1, sorted.comparator());
        }
        return capacity == 0 ? new SynchronousQueue<>() : new LinkedBlockingQueue<>(capacity);
    }
}
