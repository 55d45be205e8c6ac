package dev.starling.gossipsub;

/** Who vouches for messages; all peers of a network have to agree. */
public enum Signing {
    /** Every message says who has published it, and is signed by them. */
    STRICT_SIGN,
    /** No message says anything of its author. */
    STRICT_NO_SIGN
}
