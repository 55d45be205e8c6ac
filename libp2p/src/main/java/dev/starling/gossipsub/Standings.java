package dev.starling.gossipsub;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.tables.ExpiringMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Manages the {@link Standing} of every peer. A peer that disconnects with a negative score gets it back when it
 * reconnects.
 */
final class Standings {
    private final PeerScoring scoring;
    private final ExpiringMap<PeerId, Standing> gone;
    private final Map<IpAddress, Standing.SameAddress> addresses = new HashMap<>();

    Standings(PeerScoring scoring, int goneMax) {
        this.scoring = scoring;
        gone = new ExpiringMap<>(goneMax);
    }

    /**
     * Returns whether the IP colocation penalty applies. Many peers in one private network are normal and do not
     * indicate a Sybil attack.
     */
    private static boolean counts(IpAddress ip) {
        return !ip.isLoopback() && !ip.isPrivate();
    }

    /**
     * Returns the unit by which peers are counted. For IPv6 this is the /64 prefix, because one host controls all its
     * addresses.
     */
    private static IpAddress unit(IpAddress ip) {
        return ip.v4() ? ip : ip.prefix();
    }

    Standing enter(PeerId peer, Optional<IpAddress> ip, long nowNs) {
        Standing before = gone.remove(peer, nowNs);
        Standing standing = before == null ? new Standing(peer, scoring) : before;
        ip.filter(Standings::counts).ifPresent(from -> {
            Standing.SameAddress same = addresses.computeIfAbsent(unit(from), one -> new Standing.SameAddress());
            same.peers++;
            standing.address = same;
        });
        return standing;
    }

    /**
     * Handles a disconnect. A positive score is discarded, so that an attacker cannot build one up and exploit it
     * later.
     */
    void leave(Standing standing, Optional<IpAddress> ip, long nowNs) {
        ip.filter(Standings::counts)
                .ifPresent(
                        from -> addresses.computeIfPresent(unit(from), (one, same) -> --same.peers > 0 ? same : null));
        standing.address = null;
        if (standing.score() < 0) {
            gone.put(standing.peer, standing, nowNs + scoring.retainNs());
        }
    }

    void expire(long nowNs) {
        gone.expire(nowNs);
    }
}
