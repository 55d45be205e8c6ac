package dev.starling.internal.libp2p.kad;

import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The goal of a DHT query. It defines the request, evaluates the responses and produces the result. */
interface QueryTarget {
    /** Returns the request that is sent to each peer during the lookup. */
    KadMessage request();

    /**
     * Handles a peer's response.
     *
     * @param events receives the results that can be reported immediately
     * @return true if the query has enough results and can stop
     */
    boolean onResponse(KadPeer from, KadMessage response, Consumer<DhtEvent> events);

    /** The search has ended: reports the results that were held back. Called once, before {@link #outcome}. */
    default void flush(Consumer<DhtEvent> events) {}

    /**
     * Returns whether each further peer around the key should receive the request. If not, knowing those peers is
     * sufficient.
     */
    default boolean needsResponses() {
        return true;
    }

    /**
     * Returns the request that stores a record on one of the closest peers after the lookup, or empty to send nothing.
     */
    default Optional<KadMessage> storeRequest(KadPeer peer) {
        return Optional.empty();
    }

    /** Returns whether the result is independent of the store phase, so that it can be reported before that phase. */
    default boolean completesBeforeStore() {
        return false;
    }

    /**
     * Returns the final event of the query.
     *
     * @param closest the peers closest to the key
     * @param storedOn the peers that accepted the record
     * @param queried the number of peers queried
     */
    DhtEvent outcome(List<KadPeer> closest, List<KadPeer> storedOn, int queried);
}
