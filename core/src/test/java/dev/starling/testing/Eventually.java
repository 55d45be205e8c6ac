package dev.starling.testing;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Waits in real time for a condition that other threads or processes bring about. The deadline is generous, so that only a
 * condition that never holds fails the test, and a busy machine does not.
 */
public final class Eventually {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long PAUSE_NS_MIN = 200_000;
    private static final long PAUSE_NS_MAX = 100_000_000;

    private Eventually() {}

    /** Assertions that may throw a checked exception. */
    @FunctionalInterface
    public interface Assertions<E extends Exception> {
        void run() throws E;
    }

    /** Returns when the condition holds. */
    public static void holds(BooleanSupplier condition) {
        holds(LIMIT, condition);
    }

    /** Returns when the condition holds; for a condition that needs more than the default of 30 seconds. */
    public static void holds(Duration limit, BooleanSupplier condition) {
        long startNs = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (!pause(startNs, limit)) {
                throw new AssertionError("the condition did not hold within " + limit);
            }
        }
    }

    /** Repeats the assertions until they pass. At the deadline it throws their last failure. */
    public static <E extends Exception> void passes(Assertions<E> assertions) throws E {
        passes(LIMIT, assertions);
    }

    /** Repeats the assertions until they pass; for assertions that need more than the default of 30 seconds. */
    public static <E extends Exception> void passes(Duration limit, Assertions<E> assertions) throws E {
        long startNs = System.nanoTime();
        while (true) {
            try {
                assertions.run();
                return;
            } catch (AssertionError failure) {
                if (!pause(startNs, limit)) {
                    throw failure;
                }
            }
        }
    }

    /**
     * Pauses for a tenth of the time waited so far, so that a long wait uses little CPU time.
     *
     * @return false if the deadline has passed or the test was interrupted
     */
    private static boolean pause(long startNs, Duration limit) {
        long waitedNs = System.nanoTime() - startNs;
        if (waitedNs > limit.toNanos() || Thread.currentThread().isInterrupted()) {
            return false;
        }
        LockSupport.parkNanos(Math.clamp(waitedNs / 10, PAUSE_NS_MIN, PAUSE_NS_MAX));
        return true;
    }
}
