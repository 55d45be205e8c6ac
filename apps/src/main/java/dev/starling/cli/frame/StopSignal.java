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

    private sealed interface Reason {
        record Code(int exitCode) implements Reason {}

        record Failure(RuntimeException cause) implements Reason {}
    }

    private final AtomicReference<@Nullable Reason> reason = new AtomicReference<>();
    private final CountDownLatch latch = new CountDownLatch(1);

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
