package dev.starling.internal.nat.traversal;

import dev.starling.internal.nat.behavior.Filtering;
import dev.starling.internal.nat.behavior.NatBehavior;

/** The strategy by which a peer reaches another one, given the NAT behaviour of both. */
public enum TraversalStrategy {
    /** Both peers send to the endpoint that the reflectors have observed. */
    DIRECT,
    /**
     * The remote port is unknown and our NAT filters by port. We send to many remote ports, so that one of the remote
     * peer's sockets hits a port that our NAT admits.
     */
    OPEN_PORTS,
    /** The counterpart of {@link #OPEN_PORTS}. We send from many sockets, each of which gets its own external port. */
    MANY_SOCKETS,
    /**
     * Neither port is known, but both NATs assign ports sequentially. Each side sends from many sockets to one port
     * that the other NAT will assign soon. The socket that gets the port at which the other side aims then has a
     * working path.
     */
    NEXT_PORTS,
    /**
     * Neither port is known, but both lie in small blocks. Each side sends from a few sockets to as many ports as it
     * can.
     */
    SMALL_BLOCKS,
    /** Neither side can predict the other's port, so the peers need a relay. */
    RELAY;

    /**
     * The maximum number of port pairs to search. Two blocks of 2,048 ports take about 3,000 datagrams
     * (docs/protocol/path.md); beyond that, a relay is cheaper.
     */
    private static final long PAIRS_MAX = 2_200L * 2_200L;

    /** Returns the strategy of a peer behind the NAT {@code own} towards a peer behind the NAT {@code remote}. */
    public static TraversalStrategy of(NatBehavior own, NatBehavior remote) {
        boolean ownHard = own.mapping().isHard();
        boolean remoteHard = remote.mapping().isHard();
        if (hasOpenFiltering(own) || hasOpenFiltering(remote) || (!ownHard && !remoteHard)) {
            return DIRECT;
        }
        if (ownHard && remoteHard) {
            return RELAY;
        }
        Filtering atKnownPort = ownHard ? remote.filtering() : own.filtering();
        if (atKnownPort != Filtering.ADDRESS_AND_PORT_DEPENDENT) {
            // One datagram to any port of the hard NAT's address opens the filter for all its ports.
            return DIRECT;
        }
        return ownHard ? MANY_SOCKETS : OPEN_PORTS;
    }

    /** Returns the strategy when the port assignment behaviour of both NATs may be known too. */
    public static TraversalStrategy of(NatProfile own, NatProfile remote) {
        TraversalStrategy byBehavior = of(own.nat(), remote.nat());
        if (byBehavior != RELAY) {
            return byBehavior;
        }
        if (own.step() != 0 && remote.step() != 0) {
            return NEXT_PORTS;
        }
        return (long) own.choices() * remote.choices() <= PAIRS_MAX ? SMALL_BLOCKS : RELAY;
    }

    private static boolean hasOpenFiltering(NatBehavior nat) {
        return nat.filtering() == Filtering.ENDPOINT_INDEPENDENT;
    }

    /**
     * Returns whether the strategy sends many datagrams. Such a burst must not be triggered by an untrusted peer's
     * claim alone.
     */
    public boolean isBurst() {
        return this != DIRECT && this != RELAY;
    }
}
