package dev.starling.internal.simulator.time;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The clocks of one host, which differ from the simulation's time after a fault, and the work that waits while the host is suspended.
 * Parameters named {@code worldNs} are in the simulation's time.
 */
public final class HostClock {
    private static final long RUNNING = Long.MAX_VALUE;

    private final List<Runnable> deferred = new ArrayList<>(0);
    private final List<LongSupplier> taskDelays = new ArrayList<>(0);
    private long wallOffsetMs;
    private long behindNs;
    private long stoppedAtNs = RUNNING;
    private boolean suspended;

    /** Returns the reading of the monotonic clock. */
    public long monotonicNs(long worldNs) {
        return Math.min(worldNs, stoppedAtNs) - behindNs;
    }

    /** Returns the earliest time of the simulation, not before {@code worldNs}, at which the monotonic clock can reach a deadline. */
    public long dueNs(long deadlineNs, long worldNs) {
        return Math.max(Math.min(deadlineNs, Long.MAX_VALUE - behindNs) + behindNs, worldNs);
    }

    /** Returns the reading of the wall clock. */
    public long epochMs(long trueEpochMs) {
        return trueEpochMs + wallOffsetMs;
    }

    public void shiftWallClock(long byMs) {
        wallOffsetMs += byMs;
    }

    /** Adds a source of delays for the host's tasks, and returns the action that removes it. */
    public Runnable delayTasks(LongSupplier delayNs) {
        taskDelays.add(delayNs);
        return () -> taskDelays.remove(delayNs);
    }

    /** Returns the time that the next turn of a task takes. */
    public long nextTaskDelayNs() {
        return taskDelays.isEmpty() ? 0 : taskDelays.getLast().getAsLong();
    }

    public boolean suspended() {
        return suspended;
    }

    public void suspend(long worldNs, boolean stopMonotonicClock) {
        suspended = true;
        if (stopMonotonicClock) {
            stoppedAtNs = Math.min(stoppedAtNs, worldNs);
        }
    }

    /** Runs a task now, or else when the suspension ends. */
    public void whenAwake(Runnable task) {
        if (suspended) {
            deferred.add(task);
        } else {
            task.run();
        }
    }

    /** Runs a task when the monotonic clock has reached a deadline and the host is awake. */
    public void schedule(VirtualTime time, long deadlineNs, Runnable task) {
        time.at(dueNs(deadlineNs, time.nowNs()), () -> {
            if (suspended || monotonicNs(time.nowNs()) < deadlineNs) {
                whenAwake(() -> schedule(time, deadlineNs, task));
            } else {
                task.run();
            }
        });
    }

    /** Ends a suspension, and schedules the deferred tasks in order. */
    public void resume(VirtualTime time) {
        behindNs += Math.max(0, time.nowNs() - stoppedAtNs);
        stoppedAtNs = RUNNING;
        suspended = false;
        deferred.forEach(task -> time.soon(() -> whenAwake(task)));
        deferred.clear();
    }
}
