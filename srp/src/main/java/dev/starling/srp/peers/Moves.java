package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.tables.ExpiringMap;

/**
 * Peers that have proven to be somewhere else than before. One forged ping moves nobody (§16): the place that is known is asked first, and given
 * up when it stays silent. Until then both get what is sent, so that whoever has really moved misses nothing.
 */
public final class Moves {
    private static final long SECOND = 1_000_000_000L;
    private static final int MAX = 256;
    /** How long a proven endpoint has to stay silent before another one takes its place. */
    private static final long AFTER_NS = 3 * SECOND;

    private static final long FORGOTTEN_NS = 10 * SECOND;

    private record Place(Endpoint endpoint, int socket, int natBits, Proof proof, long sinceNs) {}

    private final PeerTable peers;
    private final ExpiringMap<Bytes, Place> places = new ExpiringMap<>(MAX);

    public Moves(PeerTable peers) {
        this.peers = peers;
    }

    /** A peer has proven to be there, too; it is to be asked where it was. */
    public void seen(KnownPeer peer, Endpoint endpoint, int socket, int natBits, Proof proof, long now) {
        places.put(peer.id, new Place(endpoint, socket, natBits, proof, now), now + FORGOTTEN_NS);
        peer.elsewhere = endpoint;
    }

    /** Whether the peer was not heard any more where it was: from now on it is where it has last proven to be. */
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
