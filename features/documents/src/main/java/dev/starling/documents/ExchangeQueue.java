package dev.starling.documents;

import dev.starling.encoding.PeerId;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the exchanges that all documents of a peer start, a few at a time for each neighbour. A thousand documents would otherwise take all
 * streams of a connection. Each document queues at most one exchange for a neighbour, so none is refused. This class is thread-safe.
 */
final class ExchangeQueue {
    /** An eighth of the streams that a connection admits by default. */
    private static final int RUNNING_MAX = 32;

    private static final class Lane {
        final Deque<Runnable> waiting = new ArrayDeque<>();
        int running;
    }

    private final ProtocolHost host;
    private final Map<PeerId, Lane> lanes = new HashMap<>();

    ExchangeQueue(ProtocolHost host) {
        this.host = host;
    }

    void submit(PeerId neighbour, Runnable exchange) {
        synchronized (this) {
            Lane lane = lanes.computeIfAbsent(neighbour, any -> new Lane());
            if (lane.running == RUNNING_MAX) {
                lane.waiting.add(exchange);
                return;
            }
            lane.running++;
        }
        start(neighbour, exchange);
    }

    private void start(PeerId neighbour, Runnable exchange) {
        host.spawn("document exchange", () -> {
            try {
                exchange.run();
            } finally {
                Runnable next = next(neighbour);
                if (next != null) {
                    start(neighbour, next);
                }
            }
        });
    }

    private synchronized @Nullable Runnable next(PeerId neighbour) {
        Lane lane = lanes.get(neighbour);
        Runnable next = lane == null ? null : lane.waiting.poll();
        if (lane != null && next == null && --lane.running == 0) {
            lanes.remove(neighbour);
        }
        return next;
    }

    /** Discards the waiting exchanges, because the peer has closed. */
    synchronized void clear() {
        lanes.clear();
    }
}
