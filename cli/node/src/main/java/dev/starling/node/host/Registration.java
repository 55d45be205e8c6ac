package dev.starling.node.host;

import dev.starling.peer.DrainReport;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.function.Function;

/** A subscription that has no queue, and therefore drops nothing. */
@FunctionalInterface
public interface Registration extends Subscription {
    /** Returns a registration with these implementations of {@link #drain} and {@link #close}. */
    static Registration of(Function<Duration, DrainReport> drain, Runnable close) {
        return new Registration() {
            @Override
            public DrainReport drain(Duration timeout) {
                DrainReport report = drain.apply(timeout);
                close();
                return report;
            }

            @Override
            public void close() {
                close.run();
            }
        };
    }

    @Override
    default long dropped() {
        return 0;
    }
}
