package dev.starling.resumable;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * Dials one peer repeatedly, to notice the network's return. The attempts overlap, because TCP and QUIC back off within each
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

    /** The interval that sparing attempts reach. */
    private static final long SPARING_INTERVAL_NS = 15 * SECOND;

    private record Attempt(long endNs, Runnable cancel) {}

    private final PathKeeper keeper;
    private final RedialSchedule schedule = new RedialSchedule();
    private final PeerId peer;
    private final Deque<Attempt> attempts = new ArrayDeque<>(0);
    private boolean active;
    private long sinceNs;
    private long nextLongNs;

    Redialer(PathKeeper keeper, PeerId peer) {
        this.keeper = keeper;
        this.peer = peer;
    }

    /**
     * Starts an attempt if one is due.
     *
     * @param sparing whether the interval grows even while there is a reason to hurry, as it must for a public service
     * @param hurriedNs the time of the last such reason
     */
    void dial(List<Multiaddr> addresses, boolean sparing, long hurriedNs, long nowNs) {
        if (!active) {
            active = true;
            sinceNs = nowNs;
            nextLongNs = nowNs + TIMEOUT_NS;
        }
        long waitedNs = nowNs - sinceNs;
        long intervalNs = sparing
                ? Math.clamp(waitedNs / 3, SECOND, SPARING_INTERVAL_NS)
                : waitedNs <= EARLY_NS ? EARLY_INTERVAL_NS : INTERVAL_NS;
        if (addresses.isEmpty()
                || !schedule.begins(
                        intervalNs, hurriedNs, nowNs, keeper.host.eventLoop().random())) {
            return;
        }
        long timeoutNs = TIMEOUT_NS;
        if (nowNs >= nextLongNs) {
            timeoutNs = LONG_TIMEOUT_NS;
            nextLongNs = nowNs + LONG_TIMEOUT_NS;
        }
        attempts.removeIf(attempt -> attempt.endNs() < nowNs);
        attempts.add(new Attempt(nowNs + timeoutNs, keeper.carrierHost.redial(peer, addresses, timeoutNs)));
    }

    /** Cancels the running attempts. The next one still keeps its distance from the last. */
    void stop() {
        active = false;
        for (Attempt attempt = attempts.poll(); attempt != null; attempt = attempts.poll()) {
            attempt.cancel().run();
        }
    }
}
