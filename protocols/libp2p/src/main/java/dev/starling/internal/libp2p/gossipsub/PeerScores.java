package dev.starling.internal.libp2p.gossipsub;

import dev.starling.config.PeerScoring;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.ExpiringMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Manages the {@link PeerScore} of every peer. A peer that disconnects with a negative score gets it back when it
 * reconnects.
 */
final class PeerScores {
    private final PeerScoring scoring;
    private final ExpiringMap<PeerId, PeerScore> retained;
    private final Map<IpAddress, PeerScore.Colocation> addresses = new HashMap<>();

    PeerScores(PeerScoring scoring, int retainedMax) {
        this.scoring = scoring;
        retained = new ExpiringMap<>(retainedMax);
    }

    /**
     * Returns whether the IP colocation penalty applies. Many peers in one private network are normal and do not
     * indicate a Sybil attack.
     */
    private static boolean isCounted(IpAddress ip) {
        return !ip.isLoopback() && !ip.isPrivate();
    }

    /**
     * Returns the unit by which peers are counted. For IPv6 this is the /64 prefix, because one host controls all its
     * addresses.
     */
    private static IpAddress unit(IpAddress ip) {
        return ip.v4() ? ip : ip.prefix();
    }

    PeerScore onConnected(PeerId peer, Optional<IpAddress> ip, long nowNs) {
        PeerScore before = retained.remove(peer, nowNs);
        PeerScore peerScore = before == null ? new PeerScore(peer, scoring) : before;
        addTo(ip, peerScore);
        return peerScore;
    }

    /** Handles a peer whose stream has moved to a connection with another address. */
    void onMoved(PeerScore peerScore, Optional<IpAddress> from, Optional<IpAddress> to) {
        removeFrom(from, peerScore);
        addTo(to, peerScore);
    }

    /**
     * Handles a disconnect. A positive score is discarded, so that an attacker cannot build one up and exploit it
     * later.
     */
    void onDisconnected(PeerScore peerScore, Optional<IpAddress> ip, long nowNs) {
        removeFrom(ip, peerScore);
        if (peerScore.score() < 0) {
            retained.put(peerScore.peer, peerScore, nowNs + scoring.retainNs());
        }
    }

    private void addTo(Optional<IpAddress> ip, PeerScore peerScore) {
        ip.filter(PeerScores::isCounted).ifPresent(from -> {
            PeerScore.Colocation same = addresses.computeIfAbsent(unit(from), one -> new PeerScore.Colocation());
            same.peers++;
            peerScore.address = same;
        });
    }

    private void removeFrom(Optional<IpAddress> ip, PeerScore peerScore) {
        ip.filter(PeerScores::isCounted)
                .ifPresent(
                        from -> addresses.computeIfPresent(unit(from), (one, same) -> --same.peers > 0 ? same : null));
        peerScore.address = null;
    }

    void expire(long nowNs) {
        retained.expire(nowNs);
    }
}
