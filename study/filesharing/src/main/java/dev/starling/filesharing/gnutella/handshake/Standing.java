package dev.starling.filesharing.gnutella.handshake;

import dev.starling.core.Endpoint;
import dev.starling.filesharing.gnutella.GnutellaConfig.Role;
import java.util.List;

/**
 * The local peer's role and connection slots at the start of a handshake.
 *
 * @param role the role; {@code SERVENT} for protocol 0.4
 * @param listen the address at which it accepts connections
 * @param leaves the current number of leaves
 * @param leavesMax the maximum number of leaves
 * @param ultrapeers the current number of links to ultrapeers or, in protocol 0.4, to servents
 * @param ultrapeersMax the maximum number of such links
 * @param others the ultrapeers to suggest to a refused peer
 */
public record Standing(
        Role role,
        Endpoint listen,
        int leaves,
        int leavesMax,
        int ultrapeers,
        int ultrapeersMax,
        List<Endpoint> others) {
    /** The maximum number of addresses in one refusal. */
    static final int OTHERS_MAX = 10;

    public Standing {
        if (leaves < 0 || leavesMax < 0 || ultrapeers < 0 || ultrapeersMax < 0) {
            throw new IllegalArgumentException("link counts must not be negative, but they are leaves " + leaves
                    + ", leavesMax " + leavesMax + ", ultrapeers " + ultrapeers + ", ultrapeersMax " + ultrapeersMax);
        }
        others = List.copyOf(others.subList(0, Math.min(OTHERS_MAX, others.size())));
    }

    /** Returns whether this peer is an ultrapeer with a free leaf slot. */
    boolean hasLeafSlot() {
        return role == Role.ULTRAPEER && leaves < leavesMax;
    }

    /** Returns whether this ultrapeer or servent has a free slot for a peer of the same role. */
    boolean hasPeerSlot() {
        return role != Role.LEAF && ultrapeers < ultrapeersMax;
    }

    /**
     * Returns whether the network seems to need another ultrapeer, which is the case when half of the leaf slots are
     * taken.
     */
    boolean needsUltrapeer() {
        return 2 * leaves >= leavesMax;
    }
}
