package dev.starling.internal.quic.recovery;

/**
 * The source of a frame, which decides what to retransmit (RFC 9000 §13.3). The arguments are those of {@link SentPacket#add}. A
 * probe repeats frames that are still in flight, so both methods can be called for the same information, repeatedly and in any order.
 */
public interface FrameOwner {
    default void onAcked(int type, long value, int length) {}

    default void onLost(int type, long value, int length) {}
}
