package dev.starling.peer.liveness;

import dev.starling.encoding.PeerId;
import dev.starling.util.BoundedMap;
import java.util.Map;

/** The peers with which a connection has failed, and which may still hold their end of it. This class is thread-safe. */
final class RecentFailures {
    private static final int PEERS_MAX = 1024;

    /** The value is true until a probe has told the peer. */
    private final Map<PeerId, Boolean> untold = BoundedMap.lru(PEERS_MAX);

    synchronized void record(PeerId peer) {
        untold.put(peer, true);
    }

    synchronized boolean contains(PeerId peer) {
        return untold.containsKey(peer);
    }

    synchronized boolean isUntold(PeerId peer) {
        return untold.getOrDefault(peer, false);
    }

    synchronized void onTold(PeerId peer) {
        untold.replace(peer, false);
    }
}
