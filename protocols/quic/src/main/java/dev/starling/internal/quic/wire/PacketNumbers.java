package dev.starling.internal.quic.wire;

/** Truncates and recovers packet numbers (RFC 9000 §17.1). */
public final class PacketNumbers {
    /** The value that precedes the first packet number. */
    public static final long NONE = -1;

    public static final int BYTES_MAX = 4;

    private PacketNumbers() {}

    /** Returns the length that represents more than twice the distance from the largest acknowledged number. */
    public static int encodedBytes(long number, long largestAcked) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(number - largestAcked) + 1;
        return Math.min(BYTES_MAX, Math.ceilDiv(bits, Byte.SIZE));
    }

    /** Returns the number with the given lowest bytes that is closest to the next expected one. */
    public static long decode(long truncated, int bytes, long largestReceived) {
        long window = 1L << (Byte.SIZE * bytes);
        long lowest = Math.clamp(largestReceived + 2 - window / 2, 0, WireWriter.VARINT_MAX + 1 - window);
        return lowest + ((truncated - lowest) & (window - 1));
    }
}
