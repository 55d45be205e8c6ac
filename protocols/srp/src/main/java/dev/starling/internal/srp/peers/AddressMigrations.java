package dev.starling.internal.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.srp.timing.SrpTiming;

/**
 * Tracks the peers that have validated a new address. A single forged ping cannot redirect a peer (§16), because the
 * old endpoint is pinged first and abandoned only if it stays silent. Until then packets go to both endpoints, so a
 * peer that has really moved misses nothing.
 */
public final class AddressMigrations {
    private static final int MAX = 256;

    private record Candidate(Endpoint endpoint, int socket, int natBits, IdentityProof proof, long sinceNs) {}

    private final PeerTable peers;
    private final ExpiringMap<Bytes, Candidate> candidates = new ExpiringMap<>(MAX);

    /** The time after which a new endpoint is forgotten, unless it is validated again. */
    private final long expiryNs;

    /** @param checkIntervalNs the interval between the calls of {@link #completeIfSilent} for a peer */
    public AddressMigrations(PeerTable peers, long checkIntervalNs) {
        this.peers = peers;
        expiryNs = SrpTiming.MIGRATION_SILENCE_NS + checkIntervalNs + SrpTiming.MIGRATION_MARGIN_NS;
    }

    /** Records a newly validated endpoint of a peer. The caller must then ping the old endpoint. */
    public void start(KnownPeer peer, Endpoint endpoint, int socket, int natBits, IdentityProof proof, long now) {
        // Each heartbeat from the new endpoint validates it again, which must not prolong the wait.
        Candidate earlier = candidates.get(peer.id, now);
        long sinceNs = earlier != null && endpoint.equals(peer.newEndpoint) ? earlier.sinceNs() : now;
        candidates.put(peer.id, new Candidate(endpoint, socket, natBits, proof, sinceNs), now + expiryNs);
        peer.newEndpoint = endpoint;
    }

    /** Moves the peer to its new endpoint if the old one has stayed silent, and returns whether it did. */
    public boolean completeIfSilent(KnownPeer peer, long now) {
        Candidate candidate = candidates.get(peer.id, now);
        if (candidate == null) {
            peer.newEndpoint = null;
            return false;
        }
        if (now - candidate.sinceNs() < SrpTiming.MIGRATION_SILENCE_NS) {
            return false;
        }
        candidates.remove(peer.id, now);
        peer.newEndpoint = null;
        if (peer.heardSince(candidate.sinceNs())) {
            return false;
        }
        peers.move(peer, candidate.endpoint(), candidate.socket());
        peer.validatedNs = candidate.sinceNs();
        peer.natBits = candidate.natBits();
        peer.proof = candidate.proof();
        peer.proofsAsked = 0;
        return true;
    }

    public void clear() {
        candidates.clear();
    }
}
