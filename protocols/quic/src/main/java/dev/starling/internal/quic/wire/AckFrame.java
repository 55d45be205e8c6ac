package dev.starling.internal.quic.wire;

import java.util.Arrays;

/** Encodes and decodes ACK frames (RFC 9000 §19.3). An instance is reused, and holds its ranges in descending order. */
public final class AckFrame {
    /** The space that suffices for a frame with one range. */
    public static final int BYTES_MIN = 2 + 3 * WireWriter.VARINT_BYTES_MAX;

    /** The most ranges that are written, so that their count has one byte. */
    public static final int RANGES_MAX = 64;

    private static final int ECN_COUNTS = 3;

    private long[] bounds = new long[2 * RANGES_MAX];
    private int ranges;
    private long delay;

    /** Writes the highest range, and as many of the others that end after {@code from} as fit. */
    public static void write(WireWriter out, RangeSet received, long from, long delay) {
        int top = received.size() - 1;
        out.u8(FrameType.ACK).varint(received.end(top) - 1).varint(delay);
        int countOffset = out.reserve(1);
        out.varint(received.end(top) - 1 - received.start(top));
        int lowest = Math.max(received.firstEndingAfter(from), received.size() - RANGES_MAX);
        int range = top;
        while (range > lowest && out.remaining() >= 2 * WireWriter.VARINT_BYTES_MAX) {
            range--;
            out.varint(received.start(range + 1) - received.end(range) - 1);
            out.varint(received.end(range) - 1 - received.start(range));
        }
        out.numberAt(countOffset, 1, top - range);
    }

    /** Reads the fields after the type. The packet's size limits the number of ranges. */
    public void read(int type, WireReader in) throws TransportException {
        long largest = in.varint();
        delay = in.varint();
        long more = in.varint();
        ranges = 0;
        addRange(largest, in.varint());
        for (long i = 0; i < more; i++) {
            addRange(smallest(ranges - 1) - in.varint() - 2, in.varint());
        }
        for (int i = 0; type == FrameType.ACK_ECN && i < ECN_COUNTS; i++) {
            in.varint();
        }
    }

    private void addRange(long largest, long length) throws TransportException {
        if (length > largest) {
            throw TransportError.FRAME_ENCODING_ERROR.exception("an ACK range has a negative packet number");
        }
        if (2 * ranges == bounds.length) {
            bounds = Arrays.copyOf(bounds, 2 * bounds.length);
        }
        bounds[2 * ranges] = largest;
        bounds[2 * ranges + 1] = largest - length;
        ranges++;
    }

    public int ranges() {
        return ranges;
    }

    public long largest(int range) {
        return bounds[2 * range];
    }

    public long smallest(int range) {
        return bounds[2 * range + 1];
    }

    /** Returns the ACK Delay. It saturates after half an hour or more, so it cannot overflow with an exponent of up to 20. */
    public long delayNs(int exponent) {
        return (Math.min(delay, Integer.MAX_VALUE) << exponent) * 1000;
    }

    public boolean contains(long number) {
        int range = 0;
        while (range < ranges && smallest(range) > number) {
            range++;
        }
        return range < ranges && largest(range) >= number;
    }

    public boolean intersects(RangeSet numbers) {
        for (int range = 0; range < ranges && !numbers.isEmpty(); range++) {
            if (numbers.intersects(smallest(range), largest(range) + 1)) {
                return true;
            }
        }
        return false;
    }
}
