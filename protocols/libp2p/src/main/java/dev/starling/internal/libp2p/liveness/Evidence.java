package dev.starling.internal.libp2p.liveness;

/** The reason to close a silent connection. */
public enum Evidence {
    /** The peer has lost its end of the connection, for example by a reset. */
    RESET,
    /** The peer does not know the connection. */
    RESTART,
    /** The address or the NAT mapping that the connection uses is no longer this host's. */
    ADDRESS_GONE
}
