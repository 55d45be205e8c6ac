package dev.starling.internal.documents.wire;

import dev.starling.document.MalformedUpdate;
import dev.starling.document.MalformedUpdate.DocumentFull;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * A decoder for the lib0 encoding that {@link ByteWriter} writes. Every method throws {@link MalformedUpdate} for
 * truncated or invalid input.
 */
public final class ByteReader {
    /** The largest integer that JavaScript represents exactly. */
    private static final long NUMBER_MAX = (1L << 53) - 1;

    /** The default limit on the memory that decoded values may use, in bytes. */
    public static final long WEIGHT_MAX = 256L << 20;

    private final byte[] bytes;
    private final int end;
    private int at;
    private long weightMax = WEIGHT_MAX;
    private long weight;

    public ByteReader(byte[] bytes) {
        this(bytes, 0, bytes.length);
    }

    private ByteReader(byte[] bytes, int at, int end) {
        this.bytes = bytes;
        this.at = at;
        this.end = end;
    }

    /** Sets the limit on the memory that decoded values may use, in bytes. */
    public void allow(long most) {
        weightMax = most;
    }

    /**
     * Counts the memory of a decoded value against the limit.
     *
     * @throws DocumentFull if the total exceeds the limit
     */
    public void weigh(long more) {
        weight += more;
        if (weight > weightMax) {
            throw new DocumentFull(weightMax);
        }
    }

    public boolean hasMore() {
        return at < end;
    }

    /** Returns the number of unread bytes. */
    public int left() {
        return end - at;
    }

    public int u8() {
        if (at >= end) {
            throw new MalformedUpdate("the encoded Yjs data is truncated");
        }
        return bytes[at++] & 0xff;
    }

    public long varUint() {
        return varUint(0, 0, NUMBER_MAX);
    }

    /** Continues a variable-length integer whose lowest bits have been read. */
    private long varUint(long known, int bits, long max) {
        long value = known;
        for (int shift = bits; ; shift += 7) {
            int next = u8();
            value += (long) (next & 0x7f) << shift;
            if (value > max || shift > 56) {
                throw new MalformedUpdate("a number is out of range");
            }
            if (next < 0x80) {
                return value;
            }
        }
    }

    /** Reads a signed variable-length integer. Negative zero is returned as {@link #NEGATIVE_ZERO}. */
    public long varInt() {
        return varInt(NUMBER_MAX);
    }

    /** Like {@link #varInt()}, for a number that was shifted left to make room for a flag. */
    long shiftedVarInt() {
        return varInt(2 * NUMBER_MAX + 1);
    }

    private long varInt(long amountMax) {
        int first = u8();
        long amount = first & 0x3f;
        if (first >= 0x80) {
            amount = varUint(amount, 6, amountMax);
        }
        boolean negative = (first & 0x40) != 0;
        return !negative ? amount : amount == 0 ? NEGATIVE_ZERO : -amount;
    }

    /** Stands for negative zero. No other input decodes to this value. */
    public static final long NEGATIVE_ZERO = Long.MIN_VALUE;

    /**
     * Reads the number of elements that follow. Each needs at least one byte, so a peer cannot make the reader allocate
     * memory for data that it does not send.
     */
    public int count() {
        long count = varUint();
        if (count > left()) {
            throw new MalformedUpdate("the encoded Yjs data is truncated");
        }
        return (int) count;
    }

    public String string() {
        int length = count();
        int from = at;
        at += length;
        String text = new String(bytes, from, length, StandardCharsets.UTF_8);
        // Invalid UTF-8 decodes to U+FFFD, but the sender may also have written that character.
        if (text.indexOf('\ufffd') < 0) {
            return text;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, from, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedUpdate("a text in the encoded Yjs data is not UTF-8");
        }
    }

    public byte[] block() {
        int length = count();
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    /** Returns a reader for the next length-prefixed block, without copying it. */
    public ByteReader part() {
        int length = count();
        at += length;
        return new ByteReader(bytes, at - length, at);
    }

    long bigEndian(int count) {
        long value = 0;
        for (int i = 0; i < count; i++) {
            value = value << 8 | u8();
        }
        return value;
    }
}
