package dev.starling.cli.up;

import dev.starling.cli.frame.ExitCode;
import dev.starling.node.service.Installation;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Supplier;

/**
 * Ends {@code up} when it can no longer load its classes, so that its service starts it again, and when a shutdown after SIGTERM does not end.
 * It has a thread of its own, and needs no further classes after its start.
 */
final class UpWatchdog implements AutoCloseable {
    private static final long INTERVAL_S = 1;

    /** The checks between two looks at the jars. It also gives a copy that is in progress the time to finish. */
    private static final int CHECKS_PER_LOOK = 3;

    /** The time beyond the drain that closing may take. */
    private static final long CLOSE_S = 20;

    private static final int SIGTERM = 15;

    private final Installation installation;
    private final OutputStream err;
    private final IntConsumer halt;
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile Installation.State state;
    private long checks;
    private long stoppingS;

    /** @param halt ends the process with an exit code */
    UpWatchdog(Installation installation, OutputStream err, IntConsumer halt) {
        this.installation = installation;
        this.err = err;
        this.halt = halt;
        state = installation.check();
    }

    /** @param sigterm tests whether the shutdown has been requested, even if no other thread can act on that */
    void start(BooleanSupplier sigterm, Supplier<Duration> drainTimeout) {
        Thread.ofPlatform().name("starling-watchdog").daemon().start(() -> {
            try {
                while (!closed.await(INTERVAL_S, TimeUnit.SECONDS)) {
                    check(sigterm.getAsBoolean(), drainTimeout.get());
                }
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        });
    }

    Optional<String> problem() {
        return state == Installation.State.UNCHANGED
                ? Optional.empty()
                : Optional.of(
                        "Starling has been upgraded, but 'starling up' still runs the earlier version; restart it");
    }

    void check(boolean stopping, Duration drainTimeout) {
        stoppingS += stopping ? INTERVAL_S : 0;
        if (stoppingS > drainTimeout.toSeconds() + CLOSE_S) {
            end("starling up: the shutdown did not finish in time\n", ExitCode.SIGNAL + SIGTERM);
        } else if (++checks % CHECKS_PER_LOOK == 0) {
            if (state == Installation.State.OVERWRITTEN) {
                end(
                        "starling up: its jars have been overwritten, so it cannot load classes; start it again\n",
                        ExitCode.FAILED);
            }
            state = installation.check();
        }
    }

    private void end(String message, int exitCode) {
        try {
            err.write(message.getBytes(StandardCharsets.US_ASCII));
            err.flush();
        } catch (IOException gone) {
            // The exit code remains.
        } finally {
            halt.accept(exitCode);
        }
    }

    @Override
    public void close() {
        closed.countDown();
    }
}
