package dev.starling.overlay.membership.seeds;

/** A message between a peer and a seed. */
public sealed interface SeedsMessage {
    /** Registers the sender for one lease duration and requests a list of members. */
    record Register() implements SeedsMessage {}

    /** Ends the sender's registration. */
    record Unregister() implements SeedsMessage {}

    /**
     * A list of members other than the receiver.
     *
     * @param peers the members; the message owns the array, and it must not be modified
     */
    record Members(int[] peers) implements SeedsMessage {}
}
