package dev.starling.config;

/** The message signature policy. All peers of a network must use the same policy. */
public enum Signing {
    /** Every message names its author and carries the author's signature. */
    STRICT_SIGN,
    /** No message contains an author, a sequence number, a signature or a key. */
    STRICT_NO_SIGN
}
