package dev.starling.sim.handler;

import dev.starling.peer.host.WaitPoint;
import dev.starling.sim.time.VirtualTime;
import java.time.Duration;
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
    private final VirtualTime time;
    private final HandlerWatchdog watchdog;
    private final Set<SimHandler> alive = new LinkedHashSet<>();
    private boolean closed;

    public HandlerScheduler(VirtualTime time, Duration watchdog) {
        this.time = time;
        this.watchdog = new HandlerWatchdog(watchdog);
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

    /** Starts a handler at the current virtual time. Does nothing if the world is closed. */
    public void spawn(String name, Runnable body) {
        if (closed) {
            return;
        }
        SimHandler handler = new SimHandler(this, name, body);
        alive.add(handler);
        watchdog.begin();
        time.at(time.nowNs(), () -> run(handler));
    }

    /** Runs a handler until it waits or ends. Called on the event loop. */
    public void run(SimHandler handler) {
        handler.resume();
        if (handler.ended()) {
            alive.remove(handler);
        }
        Throwable cause = handler.takeFailure();
        if (cause != null) {
            throw new IllegalStateException("the handler \"" + handler.name() + "\" failed", cause);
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
            return loop.get();
        }
        FutureTask<T> task = new FutureTask<>(loop::get);
        Thread.ofVirtual().name("simulation").start(task);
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
        try {
            drive(this::unwind);
        } finally {
            watchdog.end();
            alive.clear();
        }
    }

    private @Nullable Void unwind() {
        IllegalStateException stuck = null;
        for (SimHandler handler : List.copyOf(alive)) {
            try {
                handler.unwind();
            } catch (IllegalStateException elsewhere) {
                stuck = elsewhere;
            }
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
