package dev.starling.internal.libp2p.yamux;

/** The reason why a peer accepts no more streams. The constants are in the order of yamux's GoAway codes. */
public enum MuxCode {
    /** Normal termination. */
    NORMAL,
    /** The remote peer has violated the protocol. */
    PROTOCOL_ERROR,
    /** The sender cannot continue because of an internal error. */
    INTERNAL_ERROR
}
