package dev.starling.testbed.observe;

/**
 * An event observed in a testbed. Times are nanoseconds since the world started. Peers are numbered from 0, and
 * bootstrap nodes from −1 downwards.
 */
public sealed interface Observation {
    /** Returns the time of the event, in nanoseconds since the world started. */
    long timeNs();

    /**
     * A peer has started.
     *
     * @param id the peer's ID in the notation of its protocol
     * @param role {@code peer} or {@code seed}
     */
    record PeerUp(long timeNs, int peer, String id, String address, String role) implements Observation {}

    /** A peer has stopped. */
    record PeerDown(long timeNs, int peer) implements Observation {}

    /** Two peers are linked, the lower number first. */
    record LinkUp(long timeNs, int one, int other) implements Observation {}

    /** Two peers are not linked any more. */
    record LinkDown(long timeNs, int one, int other) implements Observation {}

    /**
     * A message was sent.
     *
     * @param message its number
     * @param kind the message type in its protocol
     * @param item the published item that it carries, or an empty string
     */
    record Sent(long timeNs, long message, int from, int to, String kind, int bytes, String item)
            implements Observation {}

    /** A message has arrived. */
    record Received(long timeNs, Sent sent) implements Observation {}

    /** A message was lost. */
    record Lost(long timeNs, Sent sent, String reason) implements Observation {}

    /** The application of a peer publishes an item. This is observed before any message carries it. */
    record Published(long timeNs, int peer, String item, String text) implements Observation {}

    /** An item was delivered to a peer's application for the first time. */
    record Delivered(long timeNs, int peer, String item) implements Observation {}

    /** A command has started. */
    record Asked(long timeNs, String command) implements Observation {}

    /** A command has finished with this result. */
    record Obeyed(long timeNs, String command, boolean ok, String answer, boolean givenUp) implements Observation {}
}
