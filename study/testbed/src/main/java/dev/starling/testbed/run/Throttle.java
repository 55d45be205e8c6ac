package dev.starling.testbed.run;

/** Limits a repeated update for the page to ten times per second, and to 5 % of the time. It is used by one thread at a time. */
public final class Throttle {
    private static final long PAUSE_NS_MIN = 100_000_000;
    private static final int PAUSE_FACTOR = 19;

    private long costNs;
    private long dueNs = System.nanoTime();

    /** Runs the update if the last one was long enough ago, or if it is urgent. */
    public void run(boolean urgent, Runnable update) {
        long beganNs = System.nanoTime();
        if (urgent || beganNs - dueNs >= 0) {
            update.run();
            long endedNs = System.nanoTime();
            dueNs = endedNs + pauseNs(endedNs - beganNs);
        }
    }

    /** Returns the pause after an update. One update that other programs have delayed does not freeze the page. */
    public long pauseNs(long tookNs) {
        costNs = Math.min(tookNs, 2 * costNs + PAUSE_NS_MIN / PAUSE_FACTOR);
        return Math.max(PAUSE_NS_MIN, PAUSE_FACTOR * costNs);
    }
}
