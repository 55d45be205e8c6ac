package dev.starling.internal.host.libp2p;

import dev.starling.internal.host.WorldDriver;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Reports exceptions from application code with a rate limit, because remote peers can trigger them at will. The first
 * failure of each kind is reported immediately. After that, one per minute is reported with the number of suppressed
 * ones. Other classes count all failures. This class is thread-safe.
 */
final class FailureReporter {
    private static final long REPORT_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private static final class ReportState {
        private long suppressedUntilNs = Long.MIN_VALUE;
        private long suppressed;
    }

    private final WorldDriver driver;
    private final LongSupplier nowNs;
    private final Map<String, ReportState> kinds = new HashMap<>();

    /** @param nowNs the world's clock */
    FailureReporter(WorldDriver driver, LongSupplier nowNs) {
        this.driver = driver;
        this.nowNs = nowNs;
    }

    /**
     * Reports a failure to the world's failure handler, unless one of the same kind was reported in the last minute.
     *
     * @param what the code that failed, such as "the handler of /echo/1.0.0"; the number of distinct values must be
     *     bounded
     */
    void report(String what, Exception cause) {
        long suppressed;
        synchronized (kinds) {
            ReportState kind = kinds.computeIfAbsent(what, name -> new ReportState());
            long now = nowNs.getAsLong();
            if (now < kind.suppressedUntilNs) {
                kind.suppressed++;
                return;
            }
            kind.suppressedUntilNs = now + REPORT_INTERVAL_NS;
            suppressed = kind.suppressed;
            kind.suppressed = 0;
        }
        String more = suppressed == 0 ? "" : "; " + suppressed + " more failures were suppressed since the last report";
        driver.spawn(what, () -> {
            throw new IllegalStateException(what + " failed: " + cause + more, cause);
        });
    }
}
