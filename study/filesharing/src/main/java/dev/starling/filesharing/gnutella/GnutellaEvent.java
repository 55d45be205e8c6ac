package dev.starling.filesharing.gnutella;

import dev.starling.core.Endpoint;

/** An event that a servent reports to the application. */
public sealed interface GnutellaEvent {
    /** A Pong has arrived in response to a Ping of this servent. */
    record PeerFound(Guid ping, Endpoint address, long files, long kilobytes, int hops) implements GnutellaEvent {}

    /** Another servent's query has arrived for the first time, and {@code found} local files match it. */
    record Asked(GnutellaMessage.Query query, int found) implements GnutellaEvent {}

    /** A QueryHit has arrived for a search of this servent. */
    record Hit(GnutellaMessage.QueryHit hit) implements GnutellaEvent {}

    /**
     * A Push has arrived from a peer that cannot reach this servent. The application should connect to the address and
     * send {@code GIV} for the file.
     */
    record PushAsked(long index, Endpoint address) implements GnutellaEvent {}

    /** A neighbour has violated the protocol so badly that the application should close the connection. */
    record Broken(int peer, String reason) implements GnutellaEvent {}
}
