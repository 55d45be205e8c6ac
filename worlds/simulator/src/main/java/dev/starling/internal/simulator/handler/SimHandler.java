package dev.starling.internal.simulator.handler;

import dev.starling.internal.core.crypto.simulation.SimulationScope;
import dev.starling.internal.simulator.step.StepListener;
import dev.starling.internal.simulator.time.ExecutionContext;
import dev.starling.internal.simulator.time.Origin;
import dev.starling.internal.simulator.time.SimProcess;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * A piece of application code with its own thread. Either the event loop or one handler runs at any time. Each passes
 * control to the other and parks until it gets control back.
 */
public final class SimHandler {
    /**
     * Whether handlers run on virtual threads. Before JDK 24 (JEP 491), a virtual thread that waits inside
     * {@code synchronized} pins its carrier, so a few such handlers would stop the simulation, depending on the number
     * of cores. Platform threads are used there.
     */
    static final boolean VIRTUAL_THREADS = Runtime.version().feature() >= 24;

    /** A handler that has been told this often to unwind catches the error in a loop, and is not resumed again. */
    private static final int UNWINDINGS_MAX = 1000;

    private static final ThreadLocal<@Nullable SimHandler> CURRENT = new ThreadLocal<>();

    private final HandlerScheduler scheduler;
    private final @Nullable SimProcess process;
    private final Thread thread;
    private final String name;
    /** Cleared at the start, because timers refer to a handler long after it has ended. */
    private Runnable body;

    private volatile boolean running;
    private volatile boolean ended;
    private volatile boolean overdue;
    private volatile Duration overdueAfter = Duration.ZERO;
    private boolean started;
    private boolean interruptRequested;
    private Runnable onEnd = () -> {};
    private @Nullable Throwable failure;
    private @Nullable Thread loop;
    private Origin lastWait = Origin.UNKNOWN;
    private @Nullable HeldMonitors monitors;
    /** The monitor on which the paused thread waits for its turn, or null if it parks. */
    private @Nullable Object pausedOn;
    /** Only the handler's own thread uses this. Unlike {@link #running}, it does not change while that thread wakes the loop. */
    private boolean yielding;

    private int unwindings;

    SimHandler(HandlerScheduler scheduler, @Nullable SimProcess process, String name, Runnable body) {
        this.process = process;
        this.scheduler = scheduler;
        this.body = body;
        this.name = name;
        Thread.Builder builder =
                VIRTUAL_THREADS ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
        thread = builder.name(name).unstarted(this::runBody);
    }

    /** Adopts a thread that its creator is about to start, and that calls {@link #runAdopted} before any code of its own. */
    SimHandler(HandlerScheduler scheduler, @Nullable SimProcess process, String name, Thread adopted) {
        this.process = process;
        this.scheduler = scheduler;
        this.name = name;
        body = () -> {};
        thread = adopted;
        started = true;
        yielding = true;
        scheduler.time().context().taskStarted(thread, this::interrupt);
    }

    /** Waits on an adopted thread for its first turn, and then runs its code. */
    public void runAdopted(Runnable code) {
        body = () -> {
            awaitTurn();
            code.run();
        };
        runBody();
    }

    public void trackMonitors(HeldMonitors value) {
        monitors = value;
    }

    /** Returns whether the calling thread, which must be this handler's own, is passing the turn or waiting for it. */
    public boolean isYielding() {
        return yielding;
    }

    /** Returns whether the handler cannot take a turn now. In that case, {@code retry} runs when that may have changed. */
    boolean postpones(Runnable retry) {
        return monitors != null && !ended && monitors.postponesTurn(retry);
    }

    /** Returns the calling thread's handler if it belongs to the given scheduler, or null. */
    public static @Nullable SimHandler current(HandlerScheduler scheduler) {
        SimHandler handler = CURRENT.get();
        return handler != null && handler.scheduler == scheduler ? handler : null;
    }

    /** Reports the further steps of the calling handler's process to a listener. */
    public static void listenToOwnProcess(StepListener listener) {
        Objects.requireNonNull(Objects.requireNonNull(CURRENT.get()).process).listen(listener);
    }

    /** Returns the calling thread's handler, or null. */
    public static @Nullable SimHandler current() {
        return CURRENT.get();
    }

    /** Returns whether the caller is a handler, which may block, and not the event loop. */
    public static boolean isHandler() {
        return CURRENT.get() != null;
    }

    @SuppressWarnings("CatchingUnchecked") // Anything that the application throws fails the run.
    private void runBody() {
        Runnable task = body;
        body = () -> {};
        try {
            CURRENT.set(this);
            SimulationScope.run(task);
        } catch (Abandoned end) {
            // The handler has unwound.
        } catch (Throwable thrown) {
            // A finally block may fail on the closed resources of a crashed peer.
            failure = abandoned() ? null : thrown;
        } finally {
            end();
        }
    }

    private void end() {
        if (monitors != null) {
            monitors.publish();
        }
        ended = true;
        yieldToLoop();
    }

    public String name() {
        return name;
    }

    public @Nullable SimProcess process() {
        return process;
    }

    /** Returns this handler's host, and the location at which it continues. */
    Origin origin() {
        return new Origin(scheduler.time().context().hostName(process), lastWait.frame());
    }

    /** Returns whether the handler must unwind, because its process has crashed or the world is closed. */
    public boolean abandoned() {
        return scheduler.closed() || (process != null && process.crashed());
    }

    /** Sets a task that the event loop runs when this handler has ended, also if it never started. */
    public void onEnd(Runnable task) {
        onEnd = task;
    }

    void notifyEnd() {
        onEnd.run();
    }

    /** Interrupts this handler in its next turn. */
    public void interrupt() {
        interruptRequested = true;
        scheduler.wake(this);
    }

    /** Returns whether an interrupt waits for this handler's next turn. */
    public boolean isInterruptPending() {
        return interruptRequested;
    }

    public boolean ended() {
        return ended;
    }

    @Nullable
    public Throwable takeFailure() {
        Throwable taken = failure;
        failure = null;
        return taken;
    }

    /**
     * Passes control to the handler and waits until it yields. Called on the event loop.
     *
     * @throws IllegalStateException with the handler's stack trace if it does not yield in time
     */
    public void resume() {
        if (ended || (abandoned() && !started)) {
            ended = true;
            return;
        }
        if (overdue) {
            throw blockedElsewhere();
        }
        ExecutionContext context = scheduler.time().context();
        SimProcess previousProcess = context.switchProcess(process);
        Thread previousThread = context.switchThread(thread);
        try {
            runTurn();
        } finally {
            context.switchThread(previousThread);
            context.switchProcess(previousProcess);
        }
        if (ended) {
            context.taskEnded(thread);
        }
    }

    private void runTurn() {
        loop = Thread.currentThread();
        Object monitor = pausedOn;
        if (monitor == null) {
            running = true;
        } else {
            synchronized (monitor) {
                running = true;
                monitor.notifyAll();
            }
        }
        scheduler.watchdog().watch(this);
        if (started) {
            LockSupport.unpark(thread);
        } else {
            started = true;
            scheduler.time().context().taskStarted(thread, this::interrupt);
            thread.start();
        }
        while (running) {
            LockSupport.park(this);
            if (overdue && running) {
                throw blockedElsewhere();
            }
        }
        scheduler.watchdog().watch(null);
    }

    /**
     * Unwinds the handler of a closed world. One that is blocked outside the simulator has already been reported and is
     * interrupted.
     */
    public void unwind() {
        if (overdue) {
            thread.interrupt();
        } else {
            resume();
        }
    }

    private IllegalStateException blockedElsewhere() {
        String advice = scheduler.time().context().simulatesThreads()
                ? "its stack shows what it waits for, such as a socket, native code, a monitor inside the JDK or the initializer of a class"
                : "in a simulation, handlers must wait only through Starling's methods, such as World.sleep; replace a monitor, a JDK lock or a JDK queue"
                        + " on which they wait with World.newLock or World.newQueue, or set simulateThreads in a @SimulationTest";
        IllegalStateException stuck =
                new HandlerBlockedException("the handler \"" + name() + "\" blocked the simulation for "
                        + overdueAfter.toMillis()
                        + " ms of real time; " + advice);
        stuck.setStackTrace(thread.getStackTrace());
        return stuck;
    }

    /** Returns whether this handler has the turn but waits for something other than the simulator or a processor. */
    boolean isBlockedElsewhere() {
        return switch (thread.getState()) {
            // A platform thread that has been given the turn appears parked until the kernel schedules it.
            case BLOCKED, WAITING, TIMED_WAITING -> running && !equals(LockSupport.getBlocker(thread));
            case NEW, RUNNABLE, TERMINATED -> false;
        };
    }

    /** Called by the watchdog to make the event loop stop waiting for this handler, unless it has yielded meanwhile. */
    void markOverdue(Duration after) {
        if (running) {
            overdueAfter = after;
            overdue = true;
            LockSupport.unpark(loop);
        }
    }

    private void yieldToLoop() {
        Thread waiting = loop;
        yielding = true;
        running = false;
        LockSupport.unpark(waiting);
    }

    /** Yields to the event loop and waits to be resumed. Called on the handler's own thread. */
    public void pause() {
        unwindIfAbandoned();
        lastWait = scheduler.time().context().origin();
        if (monitors != null) {
            monitors.publish();
            // The JDK replaces a pinned carrier during Object.wait, but not while its virtual thread parks.
            boolean pinned = !VIRTUAL_THREADS && thread.isVirtual() && monitors.holdsAny();
            Object awaited = monitors.awaited();
            pausedOn = awaited == null && pinned ? new Object() : awaited;
        }
        yieldToLoop();
        awaitTurn();
    }

    private void awaitTurn() {
        Object monitor = pausedOn;
        boolean interrupted = monitor == null ? parkUntilTurn() : waitUntilTurn(monitor);
        yielding = false;
        unwindIfAbandoned();
        if (interrupted || interruptRequested) {
            interruptRequested = false;
            thread.interrupt();
        }
    }

    /** Returns whether the thread was interrupted. */
    private boolean parkUntilTurn() {
        boolean interrupted = false;
        while (!running) {
            LockSupport.park(this);
            // With its flag set, the thread would spin, and keep a carrier from the tasks of every simulation.
            interrupted |= Thread.interrupted();
        }
        return interrupted;
    }

    /** Returns whether the thread was interrupted. */
    private boolean waitUntilTurn(Object monitor) {
        boolean interrupted = false;
        synchronized (monitor) {
            while (!running) {
                try {
                    monitor.wait();
                } catch (InterruptedException e) {
                    interrupted = true;
                }
            }
        }
        return interrupted;
    }

    /** Does not return if the handler is {@linkplain #abandoned abandoned}. Called on the handler's own thread. */
    public void unwindIfAbandoned() {
        if (!abandoned()) {
            return;
        }
        if (++unwindings <= UNWINDINGS_MAX) {
            throw new Abandoned();
        }
        end();
        while (true) {
            LockSupport.park(this);
            var unused = Thread.interrupted();
        }
    }

    /**
     * Unwinds a handler of a closed world or a crashed peer. It is an Error, so that catching exceptions does not stop it.
     */
    private static final class Abandoned extends Error {
        private static final long serialVersionUID = 1L;

        Abandoned() {
            super("the world is closed, or the peer has crashed", null, false, false);
        }
    }
}
