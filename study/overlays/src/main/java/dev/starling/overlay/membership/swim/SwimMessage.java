package dev.starling.overlay.membership.swim;

/** A message between SWIM members. A message owns its arrays, and they must not be modified. */
public sealed interface SwimMessage {
    /** The status of a member. */
    enum Status {
        ALIVE,
        SUSPECT,
        DEAD
    }

    /**
     * A membership update.
     *
     * @param incarnation the incarnation of the member to which the status applies
     * @param by the member that originated the update; a dead member that left voluntarily names itself
     */
    record Update(int member, Status status, long incarnation, int by) {}

    /** A direct probe. */
    record Ping(int number, Update[] updates) implements SwimMessage {}

    /** The response to a probe, sent directly or through a helper. */
    record Ack(int number, Update[] updates) implements SwimMessage {}

    /** Asks a helper to probe the target on the sender's behalf. */
    record PingReq(int number, int target, Update[] updates) implements SwimMessage {}

    /** A helper's report that the target has not responded yet. It shows that the helper itself is reachable. */
    record Nack(int number) implements SwimMessage {}

    /** Announces the sender as a member and requests the member list. */
    record Join(long incarnation) implements SwimMessage {}

    /** The sender's full member list. */
    record State(Update[] updates) implements SwimMessage {}
}
