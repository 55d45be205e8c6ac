package dev.starling.internal.simulator.handler;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Detects a handler that does not yield, by checking periodically in real time whether the same turn is still running.
 * A turn costs two field writes. The thread starts with the first handler and ends when the world is closed.
 *
 * <p>The timeout applies to a handler that is blocked at every check. A runnable handler may only be waiting for a processor,
 * so it gets {@value #RUNNABLE_FACTOR} times as long.
 */
public final class HandlerWatchdog {
    private static final int CHECKS = 4;
    private static final int RUNNABLE_FACTOR = 30;

    private final Duration timeout;
    private volatile @Nullable SimHandler watched;
    private volatile long turn;
    private @Nullable Thread thread;

    public HandlerWatchdog(Duration timeout) {
        this.timeout = timeout;
    }

    /** Marks the start of a handler's turn, or its end for null. Called only by the event loop. */
    @SuppressWarnings("NonAtomicVolatileUpdate") // There is only one writer.
    public void watch(@Nullable SimHandler handler) {
        turn++;
        watched = handler;
    }

    /** Starts the watchdog thread if it is not running. */
    public void begin() {
        if (thread == null) {
            thread = Thread.ofPlatform().daemon().name("simulation watchdog").start(this::poll);
        }
    }

    public void end() {
        Thread looking = thread;
        if (looking != null) {
            looking.interrupt();
        }
    }

    private void poll() {
        long seenTurn = -1;
        int checks = 0;
        int blockedChecks = 0;
        try {
            while (true) {
                Thread.sleep(timeout.dividedBy(CHECKS));
                SimHandler handler = watched;
                long current = turn;
                checks = current == seenTurn ? checks + 1 : 0;
                seenTurn = current;
                blockedChecks = checks > 0 && handler != null && handler.isBlockedElsewhere() ? blockedChecks + 1 : 0;
                if (handler != null && (blockedChecks >= CHECKS || checks >= CHECKS * RUNNABLE_FACTOR)) {
                    handler.markOverdue(timeout.dividedBy(CHECKS).multipliedBy(checks));
                }
            }
        } catch (InterruptedException closed) {
            // The world is closed.
        }
    }
}
