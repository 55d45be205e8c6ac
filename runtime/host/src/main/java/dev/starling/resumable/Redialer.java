package dev.starling.resumable;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.libp2p.stream.CarrierHost;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Dials one peer at short intervals, to notice the network's return. The attempts overlap, because TCP and QUIC back off within each
 * one. Runs on the host's event loop.
 */
final class Redialer {
    /** The interval during the first seconds, when the other side is probably reconnecting too. */
    private static final long EARLY_INTERVAL_NS = 500 * MS;

    private static final long EARLY_NS = 10 * SECOND;
    private static final long INTERVAL_NS = 750 * MS;
    private static final long TIMEOUT_NS = 2 * SECOND;

    /** One attempt at a time has a long timeout, so that a slow link can complete its handshake. */
    private static final long LONG_TIMEOUT_NS = 10 * SECOND;

    /** The longest interval for a peer that runs a public service. */
    private static final long BACKOFF_MAX_NS = 15 * SECOND;

    private record Attempt(long endNs, Runnable cancel) {}

    private final CarrierHost host;
    private final PeerId peer;
    private final Deque<Attempt> attempts = new ArrayDeque<>(0);
    private boolean active;
    private long sinceNs;
    private long nextNs;
    private long nextLongNs;

    Redialer(CarrierHost host, PeerId peer) {
        this.host = host;
        this.peer = peer;
    }

    /**
     * Starts an attempt if one is due.
     *
     * @param backOff whether the interval grows with the time since the first attempt
     */
    void dial(List<Multiaddr> addresses, boolean backOff, long nowNs) {
        if (!active) {
            active = true;
            sinceNs = nowNs;
            nextLongNs = nowNs + TIMEOUT_NS;
        }
        if (nowNs < nextNs || addresses.isEmpty()) {
            return;
        }
        long waitedNs = nowNs - sinceNs;
        nextNs = nowNs
                + (backOff
                        ? Math.clamp(waitedNs / 2, SECOND, BACKOFF_MAX_NS)
                        : waitedNs < EARLY_NS ? EARLY_INTERVAL_NS : INTERVAL_NS);
        long timeoutNs = TIMEOUT_NS;
        if (nowNs >= nextLongNs) {
            timeoutNs = LONG_TIMEOUT_NS;
            nextLongNs = nowNs + LONG_TIMEOUT_NS;
        }
        attempts.removeIf(attempt -> attempt.endNs() < nowNs);
        attempts.add(new Attempt(nowNs + timeoutNs, host.redial(peer, addresses, timeoutNs)));
    }

    /** Cancels the running attempts. The next one still keeps its distance from the last. */
    void stop() {
        active = false;
        for (Attempt attempt = attempts.poll(); attempt != null; attempt = attempts.poll()) {
            attempt.cancel().run();
        }
    }
}
