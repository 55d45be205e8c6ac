package dev.starling.gossipsub;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.tables.ExpiringMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Everybody's {@link Standing}. Who leaves with a bad one has it again on coming back. */
final class Standings {
    private final PeerScoring scoring;
    private final ExpiringMap<PeerId, Standing> gone;
    private final Map<IpAddress, Standing.SameAddress> addresses = new HashMap<>();

    Standings(PeerScoring scoring, int goneMax) {
        this.scoring = scoring;
        gone = new ExpiringMap<>(goneMax);
    }

    /** Many in one home or office are neighbours, not one who pretends to be many. */
    private static boolean counts(IpAddress ip) {
        return !ip.isLoopback() && !ip.isPrivate();
    }

    /** Whoever has one IPv6 address has 2^64 of them. */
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

    /** Good scores are forgotten at once: they would be worth coming back for with another intent. */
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
