package dev.starling.cli.frame;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A request to end a command early, with an exit code or a failure. The first request wins. Thread-safe. */
public final class StopSignal {
    /** Thrown from a wait that a stop request has ended. */
    public static final class Stopped extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final int exitCode;

        Stopped(int exitCode) {
            super("stopped", null, false, false);
            this.exitCode = exitCode;
        }

        public int exitCode() {
            return exitCode;
        }
    }

    private static final int SIGTERM = 15;

    private sealed interface Reason {
        record Code(int exitCode) implements Reason {}

        record Failure(RuntimeException cause) implements Reason {}
    }

    private final AtomicReference<@Nullable Reason> reason = new AtomicReference<>();
    private final CountDownLatch latch = new CountDownLatch(1);
    private final AtomicReference<@Nullable Runnable> endWait = new AtomicReference<>();

    public StopSignal() {}

    /** Requests an orderly exit with this code, and returns whether this was the first request. */
    public boolean with(int exitCode) {
        return first(new Reason.Code(exitCode));
    }

    /** Requests an exit because of a failure on another thread, such as a failed write. */
    public void because(RuntimeException cause) {
        first(new Reason.Failure(cause));
    }

    private boolean first(Reason value) {
        boolean won = reason.compareAndSet(null, value);
        latch.countDown();
        return won;
    }

    /** Requests the same exit as SIGTERM, which Windows cannot send. */
    public void terminate() {
        with(ExitCode.SIGNAL + SIGTERM);
    }

    /** Returns whether the first request was SIGTERM. */
    public boolean isSigterm() {
        return reason.get() instanceof Reason.Code(int exitCode) && exitCode == ExitCode.SIGNAL + SIGTERM;
    }

    /** Sets or removes an action that the next signal runs instead of halting the process. It must not block. */
    public void onNextSignal(@Nullable Runnable action) {
        endWait.set(action);
    }

    /** Runs and removes that action, and returns false if there is none. */
    public boolean endWait() {
        Runnable action = endWait.getAndSet(null);
        if (action != null) {
            action.run();
        }
        return action != null;
    }

    /** Throws {@link Stopped} or the failure if a stop has been requested. */
    public void check() {
        switch (reason.get()) {
            case null -> {}
            case Reason.Code(int exitCode) -> throw new Stopped(exitCode);
            case Reason.Failure(RuntimeException cause) -> throw cause;
        }
    }

    /** Blocks until a stop is requested, and then throws like {@link #check}. */
    public void await() {
        while (true) {
            within(Duration.ofDays(1));
            check();
        }
    }

    /** Waits at most {@code time}, and returns whether a stop has been requested. */
    public boolean within(Duration time) {
        try {
            return latch.await(time.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            // A command's thread is not normally interrupted, so treat it as a stop request.
            with(ExitCode.FAILED);
            return true;
        }
    }
}
