package dev.starling.internal.spaces.sync;

/** Why a replica ends a session. The order is that of the numbers on the wire. */
public enum Refusal {
    /** The peer has no such space, or does not know the caller or its invitation. */
    UNKNOWN,
    REMOVED,
    EXPIRED,
    WITHDRAWN,
    USED_UP,
    /** The replica has reached its quota. */
    FULL,
    /** The other side has violated the protocol. */
    MALFORMED,
    /** The replica lacks commits that the other side takes for sent, so a new session must compare the items again. */
    RESET
}
