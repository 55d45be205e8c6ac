package dev.starling.internal.simulator.handler;

import dev.starling.internal.core.crypto.DeferredBouncyCastle;
import dev.starling.internal.core.crypto.simulation.SimulationScope;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.simulator.step.Step;
import dev.starling.internal.simulator.step.StepListener;
import dev.starling.internal.simulator.time.SimProcess;
import dev.starling.internal.simulator.time.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Schedules blocking application code in virtual time. Each handler has its own thread. The event loop resumes exactly
 * one at a time, and the handler yields when it waits or ends. Each resumption is an event in the queue, so the order
 * is deterministic. A watchdog detects code that blocks outside the simulator and reports its stack trace.
 */
public final class HandlerScheduler {
    static {
        // A schedule must not depend on how many curve operations the process has performed before.
        DeferredBouncyCastle.end();
    }

    /** Has the turn between the end of a loop's own thread and the return of its driver. It never starts. */
    private static final Thread NOBODY = Thread.ofVirtual().unstarted(() -> {});

    private final VirtualTime time;
    private final HandlerWatchdog watchdog;
    private final Set<SimHandler> alive = new LinkedHashSet<>();
    private boolean closed;
    private @Nullable IllegalStateException firstFailure;

    public HandlerScheduler(VirtualTime time, Duration watchdog) {
        this.time = time;
        this.watchdog = new HandlerWatchdog(watchdog);
        time.context().attach(HandlerScheduler.class, this);
    }

    public boolean closed() {
        return closed;
    }

    public HandlerWatchdog watchdog() {
        return watchdog;
    }

    /** Returns the number of handlers that have been spawned and have not ended. */
    public int handlers() {
        return alive.size();
    }

    public VirtualTime time() {
        return time;
    }

    /** Starts a handler that belongs to the same process as its caller. */
    public void spawn(String name, Runnable body) {
        spawn(time.context().process(), name, body);
    }

    /** Starts a handler at the current virtual time. It never runs if the world is closed or its process has crashed. */
    public SimHandler spawn(@Nullable SimProcess process, String name, Runnable body) {
        SimHandler handler = new SimHandler(this, process, name, body);
        if (!closed) {
            alive.add(handler);
            watchdog.begin();
            wake(handler);
        }
        return handler;
    }

    /** Makes a thread that the caller is about to start a handler of the caller's process. The world must be open. */
    public SimHandler adopt(String name, Thread thread) {
        SimHandler handler = new SimHandler(this, time.context().process(), name, thread);
        alive.add(handler);
        watchdog.begin();
        wake(handler);
        return handler;
    }

    /** Unwinds the handlers of a process at the current virtual time. */
    public void crash(SimProcess process) {
        alive.stream().filter(handler -> process.equals(handler.process())).forEach(this::wake);
        process.crash();
    }

    void wake(SimHandler handler) {
        time.at(time.nowNs(), () -> run(handler));
    }

    /** Runs a handler until it waits or ends. Called on the event loop. */
    public void run(SimHandler handler) {
        SimProcess process = handler.process();
        long delayNs =
                process == null || process.crashed() ? 0 : process.clock().nextTaskDelayNs();
        if (delayNs == 0) {
            runNow(handler);
        } else {
            time.at(time.nowNs() + delayNs, () -> runNow(handler));
        }
    }

    private void runNow(SimHandler handler) {
        SimProcess process = handler.process();
        if (process != null && !process.crashed() && process.clock().suspended()) {
            process.clock().whenAwake(() -> runNow(handler));
            return;
        }
        if (handler.postpones(() -> wake(handler))) {
            return;
        }
        giveTurn(handler);
        if (process != null) {
            process.report(Step.TASK, handler.name());
        }
    }

    /** Runs a handler at once, also in the middle of an event. No fault begins at the end of this turn. */
    public void giveTurn(SimHandler handler) {
        time.noteHandler(handler.name(), handler.origin());
        handler.resume();
        if (handler.ended() && alive.remove(handler)) {
            handler.notifyEnd();
        }
        Throwable cause = handler.takeFailure();
        if (cause != null) {
            String host = time.context().hostName(handler.process());
            IllegalStateException failure = new IllegalStateException(
                    "the handler \"" + handler.name() + "\" failed" + (host == null ? "" : " on " + host), cause);
            firstFailure = firstFailure == null ? failure : firstFailure;
            throw failure;
        }
    }

    /** Reports a fault point of the calling task. If that freezes the host, the task waits here, and is the first to continue. */
    public void faultPoint(String name) {
        SimHandler handler = SimHandler.current(this);
        SimProcess process = handler == null ? null : handler.process();
        StepListener listener = process == null ? null : process.listener();
        if (handler == null || process == null || listener == null) {
            return;
        }
        listener.step(Step.POINT, name);
        if (process.clock().suspended()) {
            process.clock().whenAwake(() -> runNow(handler));
            listener.frozen(true);
            try {
                handler.pause();
            } finally {
                listener.frozen(false);
            }
        }
    }

    /** Throws the first failure of a handler again, because the call that drove the simulation then may have caught it. */
    public void rethrowFailure() {
        if (firstFailure != null) {
            throw firstFailure;
        }
    }

    /**
     * Runs the event loop. If handlers run on virtual threads, so does the loop, because switching between two virtual
     * threads is much cheaper than waking a platform thread.
     */
    public <T> T drive(Supplier<T> loop) {
        if (alive.isEmpty()
                || !SimHandler.VIRTUAL_THREADS
                || Thread.currentThread().isVirtual()) {
            return SimulationScope.call(loop);
        }
        FutureTask<T> task = new FutureTask<>(() -> {
            try {
                return SimulationScope.call(loop);
            } finally {
                // An agent must not take the wake-up of the driver for a part of the simulation.
                time.context().switchThread(NOBODY);
            }
        });
        Thread thread = Thread.ofVirtual().name("simulation").unstarted(task);
        time.context().beginDriving();
        Thread previous = time.context().switchThread(thread);
        thread.start();
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    return task.get();
                } catch (InterruptedException later) {
                    interrupted = true;
                } catch (ExecutionException failed) {
                    throw unchecked(failed.getCause());
                }
            }
        } finally {
            time.context().switchThread(previous);
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private static RuntimeException unchecked(@Nullable Throwable cause) {
        switch (cause) {
            case RuntimeException exception -> throw exception;
            case Error error -> throw error;
            case null, default -> throw new IllegalStateException("the event loop failed", cause);
        }
    }

    /** Returns whether the caller is a handler of this world. */
    public boolean inHandler() {
        return SimHandler.current(this) != null;
    }

    /** Unwinds all waiting handlers. Afterwards no thread is left, except one that is blocked outside the simulator. */
    public void close() {
        if (closed) {
            return;
        }
        if (SimHandler.current(this) != null) {
            throw new IllegalStateException(
                    "a handler cannot close the world that runs it; close it from the thread that created it");
        }
        closed = true;
        time.context().beginDriving();
        try {
            drive(this::unwind);
        } finally {
            watchdog.end();
            alive.clear();
        }
    }

    private @Nullable Void unwind() {
        IllegalStateException stuck = null;
        // A handler in Object.wait can unwind only after the holder of its monitor has.
        List<SimHandler> left = List.copyOf(alive);
        for (int before = Integer.MAX_VALUE; left.size() < before; ) {
            before = left.size();
            List<SimHandler> postponed = new ArrayList<>();
            for (SimHandler handler : left) {
                try {
                    if (handler.postpones(() -> {})) {
                        postponed.add(handler);
                    } else {
                        handler.unwind();
                    }
                } catch (IllegalStateException elsewhere) {
                    stuck = elsewhere;
                }
            }
            left = postponed;
        }
        if (stuck != null) {
            throw stuck;
        }
        return null;
    }

    public WaitPoint waitPoint() {
        return new VirtualWaitPoint(time, this);
    }

    public void sleep(Duration duration) {
        new VirtualWaitPoint(time, this).await(() -> false, duration);
    }
}
