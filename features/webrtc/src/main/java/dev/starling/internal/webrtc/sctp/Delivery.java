package dev.starling.internal.webrtc.sctp;

/**
 * The delivery guarantees of a message (RFC 8831 §6.1).
 *
 * @param ordered whether it is delivered after the earlier ordered messages of its stream
 * @param retransmissionsMax the number of retransmissions after which it is abandoned, or {@link #UNLIMITED}
 * @param lifetimeMs the time after which it is abandoned, or {@link #UNLIMITED}
 */
public record Delivery(boolean ordered, long retransmissionsMax, long lifetimeMs) {
    /** The value for no limit. */
    public static final long UNLIMITED = -1;

    /** Reliable and ordered delivery. */
    public static final Delivery RELIABLE = new Delivery(true, UNLIMITED, UNLIMITED);
}
