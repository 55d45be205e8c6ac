package dev.starling.internal.simulator.handler;

import dev.starling.internal.host.problems.Subcode;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The waits of one simulated peer. As in the real world, closing it ends them. Later waits return at once, so that cleanup can run, until so
 * many have been futile that a thread must be spinning.
 */
public final class WaitScope {
    private static final int FUTILE_WAITS_MAX = 1_000;

    /** The number of threads that wait at each point. */
    private final Map<VirtualWaitPoint, Integer> waiting = new LinkedHashMap<>();

    private int futileWaits;
    private boolean closed;

    /** Returns false if the caller must not wait. */
    boolean enter(VirtualWaitPoint point, Duration timeout) {
        if (!closed) {
            waiting.merge(point, 1, Integer::sum);
        } else if (timeout.isPositive() && ++futileWaits > FUTILE_WAITS_MAX) {
            throw Subcode.WAIT_AFTER_CLOSE.exception(
                    PeerException.Code.CLOSED, "the peer or its world is closed; open another");
        }
        return !closed;
    }

    void leave(VirtualWaitPoint point) {
        waiting.computeIfPresent(point, (same, threads) -> threads == 1 ? null : threads - 1);
    }

    boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        List.copyOf(waiting.keySet()).forEach(VirtualWaitPoint::signal);
    }
}
