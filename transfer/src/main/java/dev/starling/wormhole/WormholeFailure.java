package dev.starling.wormhole;

/** Why a wormhole came to nothing. */
public enum WormholeFailure {
    /** The mailbox server could not be reached. */
    UNREACHABLE,
    /** The server refused, for everybody. */
    REFUSED,
    /** The other side had another code, or somebody has guessed; the code is spent. */
    WRONG_CODE,
    /** More than two have used the code. */
    CROWDED,
    /** The other side has begun, and has not shown that it knows the code; the code is spent. */
    DESERTED,
    /** The server or the other side said what nobody does who speaks the protocol. */
    NONSENSE
}
