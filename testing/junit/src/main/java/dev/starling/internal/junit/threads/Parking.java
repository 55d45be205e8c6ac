package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.RunScope;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.AbstractOwnableSynchronizer;
import org.jspecify.annotations.Nullable;

/** Performs {@code park} and {@code unpark} in virtual time. All locks, queues and pools of the JDK wait through these two. */
public final class Parking {
    private final RunScope scope;
    private final Tasks tasks;
    private final TaskSwitches switches;
    /** The tasks that wait for a lock, with that lock. */
    private final Map<Task, Object> parkedOnLocks = new LinkedHashMap<>();

    Parking(RunScope scope, Tasks tasks, TaskSwitches switches) {
        this.scope = scope;
        this.tasks = tasks;
        this.switches = switches;
    }

    /**
     * Parks the caller. As the JDK allows, this may return early.
     *
     * @param timeout null for no limit
     */
    @SuppressWarnings(
            "ThreadPriorityCheck") // The caller checks its lock again. A timed park would come back to this hook.
    public void park(@Nullable Object blocker, @Nullable Duration timeout) {
        if (blocker != null
                && JdkLocks.isBusyOutside(
                        blocker, thread -> tasks.of(thread) != null || switches.isWaitingEventLoop(thread))) {
            // Parallel runs share the locks in static fields. Waiting for those must not change this run.
            Thread.yield();
            return;
        }
        boolean returned = false;
        try {
            if (scope.mayBlock()) {
                parkTask(blocker, timeout);
            } else {
                switches.advanceForEventLoop("a " + (blocker == null ? "permit" : JdkLocks.name(blocker)));
            }
            returned = true;
        } finally {
            if (!returned && blocker != null) {
                // The lock may outlive the caller, whose entry in its queue would then block all later ones.
                JdkLocks.leaveQueues(blocker);
            }
        }
    }

    private void parkTask(@Nullable Object blocker, @Nullable Duration timeout) {
        Task self = tasks.self();
        boolean isLock = blocker instanceof AbstractOwnableSynchronizer;
        if (timeout == null
                && !self.permit
                && blocker != null
                && (isLock || blocker instanceof FutureTask<?>)
                && !self.thread.isInterrupted()) {
            tasks.deadlocks.waitsFor(
                    self, new Task.Resource("a " + JdkLocks.name(blocker), () -> JdkLocks.holder(blocker)));
        }
        if (blocker != null && isLock) {
            parkedOnLocks.put(self, blocker);
        }
        try {
            self.await(() -> self.permit, timeout == null ? Task.FOREVER : timeout);
        } finally {
            self.permit = false;
            self.needed = null;
            parkedOnLocks.remove(self);
        }
    }

    /** Returns false if the thread does not belong to this run, so that it needs a real permit. */
    public boolean unpark(Thread thread) {
        Task task = tasks.of(thread);
        if (task != null) {
            givePermit(task);
            return true;
        }
        for (Map.Entry<Task, Object> parked : parkedOnLocks.entrySet()) {
            // A lock passes to a parallel run, which cannot wake the tasks that are behind it in the queue.
            if (JdkLocks.isQueued(parked.getValue(), thread)) {
                givePermit(parked.getKey());
                break;
            }
        }
        return false;
    }

    private static void givePermit(Task task) {
        if (!task.permit) {
            task.permit = true;
            task.wake();
        }
    }
}
