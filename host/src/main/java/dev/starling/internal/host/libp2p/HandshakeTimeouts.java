package dev.starling.internal.host.libp2p;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;

/**
 * The time limit of an outbound handshake, which quadruples each time that one with the same address exceeds it. A stalled
 * connection is thus replaced soon, and a path that is always slow still succeeds. This class is thread-safe.
 */
final class HandshakeTimeouts {
    private static final int ADDRESSES_MAX = 256;
    private static final long MAX_NS = 16 * ConnectionSetup.UPGRADE_NS;

    private final ExpiringMap<Multiaddr, Long> raised = new ExpiringMap<>(ADDRESSES_MAX);

    public HandshakeTimeouts() {}

    /** Returns the limit for the next handshake with an address. */
    public synchronized long limitNs(Multiaddr address, long nowNs) {
        Long limitNs = raised.get(address, nowNs);
        return limitNs == null ? ConnectionSetup.UPGRADE_NS : limitNs;
    }

    /** Records that a handshake has exceeded its limit. */
    public synchronized void exceeded(Multiaddr address, long nowNs) {
        raised.put(address, Math.min(MAX_NS, 4 * limitNs(address, nowNs)), nowNs + 2 * MAX_NS);
    }
}
