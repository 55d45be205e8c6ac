package dev.starling.nat.traversal;

import dev.starling.nat.Filtering;
import dev.starling.nat.NatBehavior;

/** How a peer gets in touch with another one when both know what their NATs do. */
public enum Approach {
    /** Both send to the endpoint that reflectors see. */
    DIRECT,
    /**
     * The other side's port is unknown, and the own NAT lets in only what was sent to: send to many of its ports, so that one
     * of its sockets meets an open one.
     */
    OPEN_PORTS,
    /** The same from the other side: send from many sockets, each of which has an outer port of its own. */
    MANY_SOCKETS,
    /**
     * Neither side's port is known, but both NATs take one after another: each side sends from many sockets to one port that the other
     * comes by soon. Of the sockets, the one that gets the port at which the other side aims has just the way that it needs.
     */
    NEXT_PORTS,
    /** Neither side's port is known, but both are among few: each side sends from few sockets to all that it can. */
    SMALL_BLOCKS,
    /** Neither side can know the other's port: through somebody whom both reach. */
    RELAY;

    /** Blocks of 2,048 ports on both sides are met in 3,000 datagrams (docs/protocol/path.md); beyond that a relay is cheaper. */
    private static final long PAIRS_MAX = 2_200L * 2_200L;

    /** The approach of a peer behind the one NAT towards a peer behind the other. */
    public static Approach of(NatBehavior own, NatBehavior remote) {
        boolean ownHard = own.mapping().isHard();
        boolean remoteHard = remote.mapping().isHard();
        if (letsAnybodyIn(own) || letsAnybodyIn(remote) || (!ownHard && !remoteHard)) {
            return DIRECT;
        }
        if (ownHard && remoteHard) {
            return RELAY;
        }
        Filtering atKnownPort = ownHard ? remote.filtering() : own.filtering();
        if (atKnownPort != Filtering.ADDRESS_AND_PORT_DEPENDENT) {
            // One datagram to any port of the hard side's address lets all of its ports in.
            return DIRECT;
        }
        return ownHard ? MANY_SOCKETS : OPEN_PORTS;
    }

    /** The same where both may know how the other's NAT chooses ports. */
    public static Approach of(Facing own, Facing remote) {
        Approach byBehavior = of(own.nat(), remote.nat());
        if (byBehavior != RELAY) {
            return byBehavior;
        }
        if (own.step() != 0 && remote.step() != 0) {
            return NEXT_PORTS;
        }
        return (long) own.choices() * remote.choices() <= PAIRS_MAX ? SMALL_BLOCKS : RELAY;
    }

    private static boolean letsAnybodyIn(NatBehavior nat) {
        return nat.filtering() == Filtering.ENDPOINT_INDEPENDENT;
    }

    /** Whether it takes many datagrams, which nobody should send because a stranger says so. */
    public boolean isBurst() {
        return this != DIRECT && this != RELAY;
    }
}
