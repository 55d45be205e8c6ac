package dev.starling.overlay.membership;

/** A change in one peer's view of the membership. */
public sealed interface MembershipEvent {
    /** Returns the peer that the event is about. */
    int peer();

    /** The peer was added to the view. */
    record Up(int peer) implements MembershipEvent {}

    /**
     * The peer was removed from the view.
     *
     * @param failed whether it is considered dead; otherwise it left or was replaced
     */
    record Down(int peer, boolean failed) implements MembershipEvent {}

    /** The peer is suspected of having failed. It stays in the view until the failure is confirmed. */
    record Suspected(int peer) implements MembershipEvent {}
}
