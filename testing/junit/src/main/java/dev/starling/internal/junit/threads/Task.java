package dev.starling.internal.junit.threads;

import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.junit.scope.Caller;
import dev.starling.internal.simulator.handler.HandlerScheduler;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One thread of a run: a handler, or the thread of the test method, which drives the simulation while it waits. */
final class Task {
    static final Duration FOREVER = Duration.ofSeconds(Long.MAX_VALUE);

    /** The simulation never runs out of events, so the test method's wait without a timeout would otherwise never end. */
    private static final Duration TEST_METHOD_WAIT_MAX = Duration.ofMinutes(10);

    /** Something that only its holder can release. The holder is null while there is none. */
    record Resource(String description, Supplier<@Nullable Thread> holder) {}

    final Thread thread;
    /** Unlike the thread's id, this is the same in each run of a seed. */
    final int number;

    final List<Task> joiners = new ArrayList<>(0);

    @Nullable
    SimHandler handler;

    @Nullable
    TaskMonitors monitors;

    /** What the task waits for without a timeout, for the detection of deadlocks. */
    @Nullable
    Resource needed;

    /** The permit of {@code LockSupport}. */
    boolean permit;

    /** Whether the task could run, but the schedule holds it back. */
    boolean switchedOut;

    Thread.State state = Thread.State.RUNNABLE;

    private final HandlerScheduler scheduler;
    private final Set<Task> allWaiting;
    private @Nullable WaitPoint waiting;
    private BooleanSupplier condition = () -> false;

    Task(HandlerScheduler scheduler, Set<Task> allWaiting, Thread thread, int number) {
        this.allWaiting = allWaiting;
        this.scheduler = scheduler;
        this.thread = thread;
        this.number = number;
    }

    /** Waits in virtual time for a condition, the timeout or an interrupt, whose flag stays set. */
    void await(BooleanSupplier done, Duration timeout) {
        await(done, timeout, timeout.equals(FOREVER) ? Thread.State.WAITING : Thread.State.TIMED_WAITING);
    }

    private void await(BooleanSupplier done, Duration timeout, Thread.State shown) {
        if (thread.isInterrupted()) {
            return;
        }
        WaitPoint point = scheduler.waitPoint();
        waiting = point;
        state = shown;
        condition = done;
        allWaiting.add(this);
        boolean limited = handler == null && timeout.equals(FOREVER);
        try {
            if (!point.await(done, limited ? TEST_METHOD_WAIT_MAX : timeout) && limited) {
                throw new AssertionError("the test method has waited for " + TEST_METHOD_WAIT_MAX.toMinutes()
                        + " minutes of virtual time at " + Caller.location(thread.getStackTrace())
                        + "; if that is expected, wait with a timeout");
            }
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.INTERRUPTED) {
                throw e;
            }
        } finally {
            waiting = null;
            allWaiting.remove(this);
            state = Thread.State.RUNNABLE;
        }
    }

    /** Waits in virtual time for a condition or the timeout, and keeps any interrupt for later. */
    void awaitUninterruptibly(BooleanSupplier done, Duration timeout, Thread.State shown) {
        long beganNs = scheduler.time().localNs();
        boolean interrupted = false;
        for (Duration left = timeout; !done.getAsBoolean() && left.isPositive(); ) {
            interrupted |= Thread.interrupted();
            await(done, left, shown);
            left = timeout.minusNanos(scheduler.time().localNs() - beganNs);
        }
        if (interrupted) {
            thread.interrupt();
        }
    }

    /** Makes a waiting task check its condition again. */
    void wake() {
        if (waiting != null) {
            waiting.signal();
        }
    }

    /** Returns whether a waiting handler could take a turn now. */
    boolean isReady() {
        SimProcess process = handler == null ? null : handler.process();
        return handler != null
                && (process == null || !process.clock().suspended())
                && (monitors == null || monitors.awaited == null)
                && (switchedOut || isAbandoned() || condition.getAsBoolean());
    }

    boolean isAbandoned() {
        return handler != null && handler.abandoned();
    }
}
