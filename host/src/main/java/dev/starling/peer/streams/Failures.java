package dev.starling.peer.streams;

import dev.starling.peer.host.WorldDriver;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Application code that threw. Other peers can make it do so at will, so of each kind the first is told with its cause, then
 * one a minute with the number of those between; all are counted elsewhere. Safe to use from any thread.
 */
final class Failures {
    private static final long REST_NS = TimeUnit.MINUTES.toNanos(1);

    private static final class Kind {
        private long restsUntilNs = Long.MIN_VALUE;
        private long untold;
    }

    private final WorldDriver driver;
    private final LongSupplier nowNs;
    private final Map<String, Kind> kinds = new HashMap<>();

    /** @param nowNs the world's clock */
    Failures(WorldDriver driver, LongSupplier nowNs) {
        this.driver = driver;
        this.nowNs = nowNs;
    }

    /**
     * Tells whoever hears of the world's failures, unless that has just been done.
     *
     * @param what failed, such as "the handler of /echo/1.0.0"; of a bounded number of kinds
     */
    void tell(String what, Exception cause) {
        long untold;
        synchronized (kinds) {
            Kind kind = kinds.computeIfAbsent(what, name -> new Kind());
            long now = nowNs.getAsLong();
            if (now < kind.restsUntilNs) {
                kind.untold++;
                return;
            }
            kind.restsUntilNs = now + REST_NS;
            untold = kind.untold;
            kind.untold = 0;
        }
        String more = untold == 0 ? "" : "; it did so " + untold + " times since that was last told";
        driver.spawn(what, () -> {
            throw new IllegalStateException(what + " failed: " + cause + more, cause);
        });
    }
}
