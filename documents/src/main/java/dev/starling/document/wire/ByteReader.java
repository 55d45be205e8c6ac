package dev.starling.document.wire;

import dev.starling.document.wire.MalformedUpdate.DocumentFull;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Reads what {@link ByteWriter} writes. Everything throws {@link MalformedUpdate} at the end, or where something is wrong. */
public final class ByteReader {
    /** Beyond it JavaScript's numbers have gaps. */
    private static final long NUMBER_MAX = (1L << 53) - 1;

    /** The memory that what is read may take, in bytes, unless something else is allowed. */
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

    /** What is read from here may take so many bytes of memory. */
    public void allow(long most) {
        weightMax = most;
    }

    /**
     * Something was read that takes so many bytes of memory.
     *
     * @throws DocumentFull when that is too much in all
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

    /** Bytes that are left. */
    public int left() {
        return end - at;
    }

    public int u8() {
        if (at >= end) {
            throw new MalformedUpdate("it ends too early");
        }
        return bytes[at++] & 0xff;
    }

    public long varUint() {
        return varUint(0, 0);
    }

    /** Goes on with a number of which some bits are known. */
    private long varUint(long known, int bits) {
        long value = known;
        for (int shift = bits; ; shift += 7) {
            int next = u8();
            value += (long) (next & 0x7f) << shift;
            if (value > NUMBER_MAX || shift > 56) {
                throw new MalformedUpdate("a number is out of range");
            }
            if (next < 0x80) {
                return value;
            }
        }
    }

    /** A number with a sign; −0 is {@link #NEGATIVE_ZERO}. */
    public long varInt() {
        int first = u8();
        long amount = first & 0x3f;
        if (first >= 0x80) {
            amount = varUint(amount, 6);
        }
        boolean negative = (first & 0x40) != 0;
        return !negative ? amount : amount == 0 ? NEGATIVE_ZERO : -amount;
    }

    /** No number that can be read otherwise. */
    public static final long NEGATIVE_ZERO = Long.MIN_VALUE;

    /** How many of something follow; each takes a byte at least, so that nobody makes us reserve memory for what he does not send. */
    public int count() {
        long count = varUint();
        if (count > left()) {
            throw new MalformedUpdate("it ends too early");
        }
        return (int) count;
    }

    public String string() {
        int length = count();
        int from = at;
        at += length;
        String text = new String(bytes, from, length, StandardCharsets.UTF_8);
        // What is wrong becomes this letter, which may also have been sent.
        if (text.indexOf('\ufffd') < 0) {
            return text;
        }
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes, from, length))
                    .toString();
        } catch (CharacterCodingException e) {
            throw new MalformedUpdate("a text is not UTF-8");
        }
    }

    public byte[] block() {
        int length = count();
        at += length;
        return Arrays.copyOfRange(bytes, at - length, at);
    }

    /** A block that is read where it lies. */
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
