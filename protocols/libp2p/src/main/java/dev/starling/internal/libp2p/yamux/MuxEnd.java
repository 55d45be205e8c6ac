package dev.starling.internal.libp2p.yamux;

/** The reason why a multiplexed connection has ended. */
public enum MuxEnd {
    /** One side sent GoAway, and no streams remained. */
    NORMAL,
    /** The underlying connection ended while streams were open, or without a GoAway. */
    ENDED_BELOW,
    /** The remote peer violated the protocol. It was sent a GoAway if there was room to send one. */
    PROTOCOL_ERROR,
    /** The remote peer did not respond to a ping in time. */
    TIMEOUT,
    /** The remote peer closed the connection with an internal error or a protocol error. */
    REMOTE_ERROR,
    /** The connection was closed by {@link MuxInput.GoAway} with an error code. */
    CLOSED_HERE
}
