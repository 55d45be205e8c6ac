package dev.starling.internal.junit.threads;

import dev.starling.internal.junit.scope.RunScope;
import dev.starling.internal.simulator.Simulator;
import dev.starling.internal.simulator.SimulatorAccess;
import dev.starling.internal.simulator.handler.SimHandler;
import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.time.SimProcess;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Takes the turn from a task that has not asked to wait, as an operating system may. The schedule decides when. */
public final class TaskSwitches {
    /** A turn with this many spins or synchronization steps is taken for a busy wait, and so continues a millisecond later. */
    private static final int SPINS_MAX = 1_000;

    private static final int STEPS_MAX = 20_000;
    private static final Duration SPIN_PAUSE = Duration.ofMillis(1);
    /** A task that spins must let time pass, or the holder of the lock would never continue. */
    private static final Duration YIELD_PAUSE = Duration.ofNanos(10_000);

    final EventLoopMonitors eventLoopMonitors = new EventLoopMonitors();

    private final RunScope scope;
    private final Tasks tasks;
    private long countedEvent = -1;
    private int spins;
    private int steps;
    private int switchedOut;

    /** The thread of the event loop while it gives turns to tasks because it needs a lock. */
    private @Nullable Thread waitingEventLoop;

    private BooleanSupplier hasOverdueWork = () -> false;
    private Runnable overdueWork = () -> {};

    TaskSwitches(RunScope scope, Tasks tasks) {
        this.scope = scope;
        this.tasks = tasks;
    }

    /** Lets the event loop run some work, while it is due, at each point at which a task may take a lock. */
    public void yieldTo(BooleanSupplier isDue, Runnable work) {
        hasOverdueWork = isDue;
        overdueWork = work;
    }

    /**
     * Reports a point at which the calling task may be switched out.
     *
     * @param site identifies the place in the code
     */
    public void reach(String site) {
        SimHandler handler = SimHandler.current();
        if (handler == null || handler.abandoned() || waitingEventLoop != null) {
            return;
        }
        if (hasOverdueWork.getAsBoolean() && switchLocation() != null) {
            Simulator simulator = SimulatorAccess.simulator(scope.world());
            simulator.at(simulator.nowNs(), overdueWork);
            tasks.self().awaitUninterruptibly(() -> false, YIELD_PAUSE, Thread.State.RUNNABLE);
        }
        beginCounting();
        if (++steps >= STEPS_MAX) {
            steps = 0;
            if (switchLocation() != null) {
                pauseBusyWait();
            }
        }
        SimProcess process = handler.process();
        if (process != null) {
            process.report(Step.SWITCH, site);
        }
    }

    /** Reports {@code Thread.yield} or {@code Thread.onSpinWait}. */
    public void spin() {
        beginCounting();
        if (++spins >= SPINS_MAX && scope.mayBlock()) {
            pauseBusyWait();
        }
    }

    private void beginCounting() {
        long event = SimulatorAccess.simulator(scope.world()).steps();
        if (event != countedEvent) {
            countedEvent = event;
            spins = 0;
            steps = 0;
        }
    }

    private void pauseBusyWait() {
        tasks.self().awaitUninterruptibly(() -> false, SPIN_PAUSE, Thread.State.RUNNABLE);
        // The wait probably goes on, so the next pause comes sooner.
        beginCounting();
        spins = SPINS_MAX - SPINS_MAX / 100;
        steps = STEPS_MAX - STEPS_MAX / 100;
    }

    /** Returns the source location of the calling task, or null if the task cannot be switched out there. */
    public @Nullable String switchLocation() {
        if (!SimHandler.isHandler()) {
            return null;
        }
        TaskMonitors monitors = tasks.self().monitors;
        return monitors != null && monitors.holdsOneOfJdk() ? null : SwitchSafety.location();
    }

    /** Holds the calling task back, while the other tasks and the network continue. */
    public void switchOut(Duration duration) {
        Task self = tasks.self();
        self.switchedOut = true;
        switchedOut++;
        try {
            self.awaitUninterruptibly(() -> !self.switchedOut, duration, Thread.State.RUNNABLE);
        } finally {
            self.switchedOut = false;
            switchedOut--;
        }
    }

    /** Returns whether a task stands still in the middle of its work, so that the application's state may be inconsistent. */
    public boolean isAnySwitchedOut() {
        return switchedOut > 0;
    }

    /** Returns whether a thread is this run's event loop, which may hold one lock while it waits for another. */
    boolean isWaitingEventLoop(Thread thread) {
        return thread.equals(waitingEventLoop);
    }

    /**
     * Gives a turn to one task that can run, because code on the event loop needs a lock. A real loop would wait while the others continue.
     *
     * @throws EventLoopWait if all tasks wait for something else
     */
    void advanceForEventLoop(String awaited) {
        eventLoopMonitors.publish();
        try {
            giveTurnToReadyTask(awaited);
        } finally {
            eventLoopMonitors.withdraw();
        }
    }

    private void giveTurnToReadyTask(String awaited) {
        SimHandler ready = null;
        for (Task task : tasks.waiting) {
            if (task.isReady()) {
                task.switchedOut = false;
                ready = task.handler;
                break;
            }
        }
        if (ready == null) {
            throw new EventLoopWait(awaited);
        }
        waitingEventLoop = Thread.currentThread();
        try {
            tasks.scheduler.giveTurn(ready);
        } finally {
            waitingEventLoop = null;
        }
    }
}
