package dev.starling.internal.libp2p.yamux;

/** The reason why a yamux frame was rejected. Each reason has a counter. */
public enum YamuxRejection {
    /** The version is not 0. */
    WRONG_VERSION(true),
    /** The frame type is not one of the four defined types. */
    UNKNOWN_TYPE(true),
    /** A Data frame announces more bytes than any window could allow. */
    FRAME_TOO_LARGE(true),
    /** A Data frame exceeds the receive window. */
    WINDOW_OVERRUN(true),
    /** A window update raises the window above 2³²−1. */
    CREDIT_OVERFLOW(true),
    /** The remote peer opened a stream with id 0 or with an id of our parity. */
    WRONG_ID(true),
    /** The remote peer opened a stream with an id that it has used before, whether or not that stream still exists. */
    DUPLICATE_STREAM(true),
    /** The queue of resets is full, because the remote peer keeps opening streams and does not read. */
    CONTROL_FLOOD(true),
    /** A stream beyond the limit was reset. */
    TOO_MANY_STREAMS(false),
    /** A stream that was opened after our GoAway was reset. */
    SYN_AFTER_GO_AWAY(false),
    /** A stream was reset because its id is so far below the highest one that it may have been used before. */
    LATE_SYN(false),
    /** A frame for a stream that does not exist, or no longer exists, was ignored together with its body. */
    UNKNOWN_STREAM(false),
    /** A reset arrived for a stream that does not exist, or no longer exists. */
    LATE_RESET(false),
    /** Data arrived after a FIN, so the stream was reset. */
    DATA_AFTER_FIN(false),
    /** An ACK arrived for a stream that does not need one. */
    UNASKED_ACK(false),
    /** A ping got no response, because it exceeded the rate limit or the response queue was full. */
    PING_FLOOD(false),
    /** A ping had neither the SYN nor the ACK flag. */
    PING_WITHOUT_FLAG(false),
    /** A ping response matched no ping in flight. */
    UNASKED_PONG(false);

    private final boolean closes;

    YamuxRejection(boolean closes) {
        this.closes = closes;
    }

    /** Returns whether this rejection closes the connection with GoAway(1). */
    public boolean closes() {
        return closes;
    }
}
