package dev.starling.overlay.membership.cyclon;

/** A message between Cyclon peers. A message owns its arrays, and they must not be modified. */
public sealed interface CyclonMessage {
    /** The sender's request to join. */
    record Join() implements CyclonMessage {}

    /**
     * A random walk that introduces a new peer.
     *
     * @param peer the new peer
     * @param ttl the number of remaining steps
     */
    record Walk(int peer, int ttl) implements CyclonMessage {}

    /**
     * An entry for a new peer's view, sent by the last peer of a walk, which has added the new peer to its own view.
     *
     * @param peer the peer that the entry refers to
     * @param age the age of the entry in periods
     */
    record Place(int peer, int age) implements CyclonMessage {}

    /**
     * A shuffle request, which offers entries in exchange for others.
     *
     * @param peers the peers of the entries, including the sender
     * @param ages the age of each entry in periods
     */
    record Shuffle(int[] peers, int[] ages) implements CyclonMessage {}

    /** The entries returned in response to a shuffle. */
    record ShuffleReply(int[] peers, int[] ages) implements CyclonMessage {}
}
