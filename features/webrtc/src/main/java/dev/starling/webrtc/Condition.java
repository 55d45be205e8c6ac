package dev.starling.webrtc;

import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Lets application threads wait for state that the event loop changes, in either world. */
final class Condition {
    /** A timeout that never elapses in practice. */
    static final Duration FOREVER = Duration.ofDays(36_500);

    private final ProtocolHost host;
    private final AtomicReference<@Nullable Pending<Boolean>> next = new AtomicReference<>();
    private final AtomicInteger waiters = new AtomicInteger();
    private volatile boolean wanted;

    Condition(ProtocolHost host) {
        this.host = host;
    }

    /** Blocks until the test holds, and returns false if the timeout elapses first. */
    boolean await(BooleanSupplier test, Duration timeout) {
        if (test.getAsBoolean()) {
            return true;
        }
        wanted = true;
        waiters.incrementAndGet();
        try {
            return block(test, timeout);
        } finally {
            waiters.decrementAndGet();
        }
    }

    /** Returns whether a thread is waiting, or has polled in vain since the last call. */
    boolean pollDemand() {
        boolean demand = wanted || waiters.get() > 0;
        wanted = false;
        return demand;
    }

    private boolean block(BooleanSupplier test, Duration timeout) {
        long endNs = host.eventLoop().nowNs() + (timeout.compareTo(FOREVER) < 0 ? timeout : FOREVER).toNanos();
        while (true) {
            Pending<Boolean> change =
                    Objects.requireNonNull(next.updateAndGet(current -> current == null ? host.pending() : current));
            if (test.getAsBoolean()) {
                return true;
            }
            long leftNs = endNs - host.eventLoop().nowNs();
            if (leftNs <= 0) {
                return false;
            }
            change.await(Duration.ofNanos(leftNs));
        }
    }

    /** Wakes all waiting threads, which then repeat their tests. */
    void signal() {
        Pending<Boolean> change = next.getAndSet(null);
        if (change != null) {
            change.complete(true);
        }
    }
}
