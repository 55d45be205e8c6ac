package dev.starling.overlay.membership;

/** A command from the application to a membership protocol. */
public sealed interface MembershipCommand {
    /**
     * Joins the group.
     *
     * @param contact an existing member, or the local peer if it is the first member
     */
    record Join(int contact) implements MembershipCommand {}

    /** Leaves the group gracefully. */
    record Leave() implements MembershipCommand {}
}
