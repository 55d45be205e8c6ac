package dev.starling.libp2p;

import dev.starling.core.Bytes;
import java.util.List;

/**
 * The progress or the result of a DHT query. The last event is {@link Done} or {@link Failed}. Events are immutable and thread-safe.
 */
public sealed interface DhtEvent {
    /**
     * A peer has responded.
     *
     * @param depth the number of hops that led to the peer
     */
    record Responded(KadPeer peer, int depth) implements DhtEvent {}

    /** Addresses of the requested peer were found. More may follow. */
    record Found(KadPeer peer) implements DhtEvent {}

    /** A provider was found. It has no addresses if they have expired. */
    record Provider(KadPeer peer) implements DhtEvent {}

    /** The best value found so far. */
    record Value(Bytes value) implements DhtEvent {}

    /**
     * The query has succeeded.
     *
     * @param peers the peers that stored the record, or the closest peers, nearest first; for a search, the peers that
     *     were found or that hold a value
     * @param queried the number of peers queried
     */
    record Done(List<KadPeer> peers, int queried) implements DhtEvent {}

    /** The query has failed. */
    record Failed(Reason reason, String text) implements DhtEvent {}

    /** The reason why a query failed. */
    enum Reason {
        /** This node knows no other node. */
        NO_PEERS,
        /** None of the queried peers had a result. */
        NOT_FOUND,
        /** No peer accepted the record. */
        REFUSED,
        /** The key is invalid, or the value is invalid for its key. */
        INVALID,
        /** This node has left the network. */
        CLOSED
    }
}
