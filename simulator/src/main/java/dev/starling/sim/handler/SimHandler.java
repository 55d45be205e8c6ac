package dev.starling.sim.handler;

import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One piece of application code on its own thread. Either the loop runs or one handler: who holds the baton runs, and
 * who has passed it on parks until it comes back.
 */
public final class SimHandler {
    /**
     * Whether handlers run on virtual threads. Before JDK 24 (JEP 491), a virtual thread that waits inside {@code synchronized} keeps its
     * carrier, so a few such handlers would stop the simulation, depending on the number of cores. Platform threads are used there.
     */
    static final boolean VIRTUAL_THREADS = Runtime.version().feature() >= 24;

    private static final ThreadLocal<@Nullable SimHandler> CURRENT = new ThreadLocal<>();

    private final HandlerScheduler scheduler;
    private final Thread thread;
    private volatile boolean running;
    private volatile boolean ended;
    private volatile boolean overdue;
    private boolean started;
    private @Nullable Throwable failure;
    private @Nullable Thread loop;

    public SimHandler(HandlerScheduler scheduler, String name, Runnable body) {
        this.scheduler = scheduler;
        Thread.Builder builder =
                VIRTUAL_THREADS ? Thread.ofVirtual() : Thread.ofPlatform().daemon();
        thread = builder.name(name).unstarted(() -> live(body));
    }

    /** The handler of a scheduler whose thread asks, or null. */
    public static @Nullable SimHandler current(HandlerScheduler scheduler) {
        SimHandler handler = CURRENT.get();
        return handler != null && handler.scheduler == scheduler ? handler : null;
    }

    /** Whether application code that may wait is asking, instead of the loop. */
    public static boolean isHandler() {
        return CURRENT.get() != null;
    }

    @SuppressWarnings("CatchingUnchecked") // whatever the application throws fails the run
    private void live(Runnable body) {
        try {
            CURRENT.set(this);
            body.run();
        } catch (Abandoned end) {
            // The world is closed: the handler has unwound.
        } catch (Throwable thrown) {
            failure = thrown;
        } finally {
            ended = true;
            passOn();
        }
    }

    public String name() {
        return thread.getName();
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
     * Passes the baton to the handler and waits until it comes back; on the loop.
     *
     * @throws IllegalStateException with the handler's stack when it does not come back in time
     */
    public void resume() {
        if (ended || (scheduler.closed() && !started)) {
            return;
        }
        if (overdue) {
            throw blockedElsewhere();
        }
        loop = Thread.currentThread();
        running = true;
        scheduler.watchdog().watch(this);
        if (started) {
            LockSupport.unpark(thread);
        } else {
            started = true;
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

    /** Lets the handler of a closed world unwind; one that blocks elsewhere was reported and is interrupted. */
    public void unwind() {
        if (overdue) {
            thread.interrupt();
        } else {
            resume();
        }
    }

    private IllegalStateException blockedElsewhere() {
        IllegalStateException stuck = new IllegalStateException("the handler \"" + name() + "\" did not give way for "
                + scheduler.watchdog().patience().toMillis()
                + " ms of real time; in the simulated world handlers wait only through World, Pending and their like");
        stuck.setStackTrace(thread.getStackTrace());
        return stuck;
    }

    /** Called by the watchdog: the loop gives up on this handler. */
    public void isOverdue() {
        overdue = true;
        LockSupport.unpark(loop);
    }

    private void passOn() {
        Thread waiting = loop;
        running = false;
        LockSupport.unpark(waiting);
    }

    /** Passes the baton on and waits for it; on the handler's own thread. */
    public void pause() {
        if (scheduler.closed()) {
            throw new Abandoned();
        }
        passOn();
        while (!running) {
            LockSupport.park(this);
        }
        if (scheduler.closed()) {
            throw new Abandoned();
        }
    }

    /** Unwinds a handler of a closed world; an Error, so that a handler that catches exceptions does not stop it. */
    private static final class Abandoned extends Error {
        private static final long serialVersionUID = 1L;

        Abandoned() {
            super("the world is closed", null, false, false);
        }
    }
}
