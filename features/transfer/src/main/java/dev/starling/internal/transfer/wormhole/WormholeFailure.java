package dev.starling.internal.transfer.wormhole;

/** The reason why a wormhole failed. */
public enum WormholeFailure {
    /** The mailbox server could not be reached. */
    UNREACHABLE,
    /** The server refuses all clients, or requires a permission that is not supported. */
    REFUSED,
    /** The other side used a different code, possibly as a guess. The code is no longer valid. */
    WRONG_CODE,
    /** More than two sides have used the code. */
    CROWDED,
    /** The other side began the key exchange but did not complete it. The code is no longer valid. */
    DESERTED,
    /** The server or the other side violated the protocol. */
    NONSENSE
}
