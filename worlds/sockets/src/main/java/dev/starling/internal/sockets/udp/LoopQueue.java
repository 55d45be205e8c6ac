package dev.starling.internal.sockets.udp;

import java.util.ArrayDeque;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The bounded FIFO queue of a loop, with commands for its machine and tasks. A command beyond the limit is rejected. A
 * thread that adds a task beyond the limit blocks, unless it is the loop itself. After the loop has ended, tasks run on
 * their callers' threads, one at a time.
 *
 * @param <C> the machine's commands
 */
final class LoopQueue<C> {
    /** An entry of the queue. */
    sealed interface Work<C> {
        record Command<C>(C command) implements Work<C> {}

        record Task<C>(Runnable task) implements Work<C> {}
    }

    private final ReentrantLock lock = new ReentrantLock();
    private final ReentrantLock afterwards = new ReentrantLock();
    private final ArrayDeque<Work<C>> waiting = new ArrayDeque<>();
    private final int commandsMax;
    private final Semaphore roomForTasks;
    private int commands;
    private boolean ended;

    LoopQueue(int commandsMax, int tasksMax) {
        this.commandsMax = commandsMax;
        roomForTasks = new Semaphore(tasksMax);
    }

    /** Adds a command. Returns false if the queue is full or the loop has ended. */
    boolean offer(C command) {
        lock.lock();
        try {
            if (ended || commands >= commandsMax) {
                return false;
            }
            commands++;
            waiting.add(new Work.Command<>(command));
            return true;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Queues a task, or runs it if the loop has ended.
     *
     * @param onLoop whether the caller is the loop
     * @return whether the task was queued, so that the loop must be woken
     */
    boolean add(Runnable task, boolean onLoop) {
        Runnable queued = task;
        if (!onLoop) {
            roomForTasks.acquireUninterruptibly();
            queued = () -> {
                roomForTasks.release();
                task.run();
            };
        }
        lock.lock();
        try {
            if (!ended) {
                waiting.add(new Work.Task<>(queued));
                return true;
            }
        } finally {
            lock.unlock();
        }
        afterwards.lock();
        try {
            queued.run();
        } finally {
            afterwards.unlock();
        }
        return false;
    }

    boolean isEmpty() {
        lock.lock();
        try {
            return waiting.isEmpty();
        } finally {
            lock.unlock();
        }
    }

    /** Removes the next entry. Called on the loop. */
    @Nullable
    Work<C> poll() {
        lock.lock();
        try {
            Work<C> next = waiting.poll();
            if (next instanceof Work.Command<C>) {
                commands--;
            }
            return next;
        } finally {
            lock.unlock();
        }
    }

    /**
     * Drops the remaining commands and runs the remaining tasks, ignoring their exceptions. Later tasks run on their
     * callers' threads.
     */
    void end() {
        afterwards.lock();
        try {
            Work<C> next;
            while ((next = pollOrEnd()) != null) {
                if (next instanceof Work.Task<C>(Runnable task)) {
                    try {
                        task.run();
                    } catch (RuntimeException ignored) {
                        // A failed machine may throw when a task inspects it.
                    }
                }
            }
        } finally {
            afterwards.unlock();
        }
    }

    private @Nullable Work<C> pollOrEnd() {
        lock.lock();
        try {
            Work<C> next = waiting.poll();
            ended = next == null;
            return next;
        } finally {
            lock.unlock();
        }
    }
}
