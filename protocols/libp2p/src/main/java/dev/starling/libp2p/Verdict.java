package dev.starling.libp2p;

/** The result of validating a message. */
public enum Verdict {
    /** The message is valid. It is delivered and forwarded. */
    ACCEPT,
    /** The message is invalid. The peers that forwarded it are penalized. */
    REJECT,
    /** The message is neither delivered nor forwarded, and no peer is penalized. */
    IGNORE
}
