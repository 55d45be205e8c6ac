package dev.starling.internal.transfer.web;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/** Tracks the visitors who have the page open and have not finished. Programs such as curl never count. This class is thread-safe. */
final class OpenPages {
    /** A phone suspends a page while its user chooses photos or its screen is locked, so silence must last long to count. */
    static final Duration SILENCE = Duration.ofMinutes(10);

    /** The time for which a closed page still counts, because a reload closes it too. */
    static final Duration RELOAD = Duration.ofSeconds(5);

    private final LongSupplier clockNs;
    /** The time until which each visitor's page counts as open, by the visitor's key. */
    private final Map<String, Long> deadlinesNs = new HashMap<>();

    OpenPages(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    synchronized void opened(String visitor) {
        deadlinesNs.put(visitor, clockNs.getAsLong() + SILENCE.toNanos());
    }

    /** Records a request of the page, which does not count after the visitor has finished. */
    synchronized void heard(String visitor) {
        deadlinesNs.replace(visitor, clockNs.getAsLong() + SILENCE.toNanos());
    }

    synchronized void closed(String visitor) {
        deadlinesNs.replace(visitor, clockNs.getAsLong() + RELOAD.toNanos());
    }

    synchronized void finished(String visitor) {
        deadlinesNs.remove(visitor);
    }

    synchronized boolean isAnyOpen() {
        long nowNs = clockNs.getAsLong();
        return deadlinesNs.values().stream().anyMatch(deadlineNs -> deadlineNs - nowNs > 0);
    }
}
