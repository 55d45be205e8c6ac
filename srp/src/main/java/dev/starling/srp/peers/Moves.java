package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.tables.ExpiringMap;

/**
 * Tracks the peers that have validated a new address. A single forged ping cannot redirect a peer (§16), because the
 * old endpoint is pinged first and abandoned only if it stays silent. Until then packets go to both endpoints, so a
 * peer that has really moved misses nothing.
 */
public final class Moves {
    private static final long SECOND = 1_000_000_000L;
    private static final int MAX = 256;
    /** The time for which a validated endpoint must stay silent before another replaces it. */
    private static final long AFTER_NS = 3 * SECOND;

    private static final long FORGOTTEN_NS = 10 * SECOND;

    private record Place(Endpoint endpoint, int socket, int natBits, Proof proof, long sinceNs) {}

    private final PeerTable peers;
    private final ExpiringMap<Bytes, Place> places = new ExpiringMap<>(MAX);

    public Moves(PeerTable peers) {
        this.peers = peers;
    }

    /** Records a newly validated endpoint of a peer. The caller must then ping the old endpoint. */
    public void seen(KnownPeer peer, Endpoint endpoint, int socket, int natBits, Proof proof, long now) {
        places.put(peer.id, new Place(endpoint, socket, natBits, proof, now), now + FORGOTTEN_NS);
        peer.elsewhere = endpoint;
    }

    /** Moves the peer to its new endpoint if the old one has stayed silent, and returns whether it did. */
    public boolean isDone(KnownPeer peer, long now) {
        Place place = places.get(peer.id, now);
        if (place == null) {
            peer.elsewhere = null;
            return false;
        }
        if (now - place.sinceNs() < AFTER_NS) {
            return false;
        }
        places.remove(peer.id, now);
        peer.elsewhere = null;
        if (peer.heardSince(place.sinceNs())) {
            return false;
        }
        peers.move(peer, place.endpoint(), place.socket());
        peer.provenNs = place.sinceNs();
        peer.natBits = place.natBits();
        peer.proof = place.proof();
        peer.proofsAsked = 0;
        return true;
    }

    public void forgetAll() {
        places.clear();
    }
}
