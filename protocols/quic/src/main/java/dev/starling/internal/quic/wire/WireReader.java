package dev.starling.internal.quic.wire;

import dev.starling.core.Bytes;

/** A reusable cursor over received bytes. Reading beyond their end is a FRAME_ENCODING_ERROR. */
public final class WireReader {
    private byte[] array = {};
    private int position;
    private int end;

    public static WireReader of(byte[] bytes) {
        WireReader reader = new WireReader();
        reader.reset(bytes, 0, bytes.length);
        return reader;
    }

    public void reset(byte[] array, int position, int end) {
        this.array = array;
        this.position = position;
        this.end = end;
    }

    public byte[] array() {
        return array;
    }

    public int position() {
        return position;
    }

    public int remaining() {
        return end - position;
    }

    /** Skips bytes, and returns the offset of the first of them in {@link #array}. */
    public int skip(long count) throws TransportException {
        if (count > remaining()) {
            throw TransportError.FRAME_ENCODING_ERROR.exception("a field is truncated");
        }
        int start = position;
        position += (int) count;
        return start;
    }

    public void skipZeros() {
        while (position < end && array[position] == 0) {
            position++;
        }
    }

    public int u8() throws TransportException {
        return array[skip(1)] & 0xff;
    }

    /** Reads a big-endian integer of up to eight bytes. */
    public long number(int bytes) throws TransportException {
        return numberAt(array, skip(bytes), bytes);
    }

    public static long numberAt(byte[] array, int offset, int bytes) {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = value << 8 | (array[offset + i] & 0xff);
        }
        return value;
    }

    /** Reads a variable-length integer (RFC 9000 §16). */
    public long varint() throws TransportException {
        int first = u8();
        int more = (1 << (first >> 6)) - 1;
        return (long) (first & 0x3f) << (8 * more) | number(more);
    }

    public Bytes bytes(long count) throws TransportException {
        return Bytes.of(array, skip(count), (int) count);
    }
}
