package dev.starling.internal.host.liveness;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.peer.protocol.LinkLoop;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The peers with which a connection has failed, and which may still hold their end of it. This class is thread-safe. */
final class RecentFailures {
    private static final int PEERS_MAX = 1024;

    /** The longest timeout of a transport, after which the peer has closed its end too. */
    private static final long LIFETIME_NS = 4 * Timing.SHORT_OUTAGE_NS;

    private record Failure(long atNs, boolean told) {}

    private final Map<PeerId, Failure> failures = BoundedMap.lru(PEERS_MAX);
    private LinkLoop.@Nullable Timer expiry;

    /** Runs on the given event loop. The table is emptied when its latest failure has expired. */
    synchronized void record(PeerId peer, LinkLoop loop) {
        failures.put(peer, new Failure(loop.nowNs(), /* told= */ false));
        if (expiry == null) {
            expiry = loop.timer(this::clear);
        }
        expiry.at(loop.nowNs() + LIFETIME_NS);
    }

    private synchronized void clear() {
        failures.clear();
    }

    synchronized boolean contains(PeerId peer, long nowNs) {
        Failure failure = failures.get(peer);
        return failure != null && nowNs - failure.atNs < LIFETIME_NS;
    }

    /** Returns whether no probe has told the peer of the failure yet. */
    synchronized boolean isUntold(PeerId peer) {
        Failure failure = failures.get(peer);
        return failure != null && !failure.told;
    }

    synchronized void onTold(PeerId peer) {
        failures.computeIfPresent(peer, (same, failure) -> new Failure(failure.atNs, /* told= */ true));
    }
}
