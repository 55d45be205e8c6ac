package dev.starling.internal.documents.wire;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** An encoder for the binary primitives of lib0. */
public final class ByteWriter {
    /** U+FFFD, which replaces an unpaired surrogate, as in JavaScript. */
    private static final int REPLACEMENT = 0xfffd;

    private static final int NUMBER_BYTES_MAX = 10;
    private static final int SHORT_TEXT = 64;

    private byte[] bytes;
    private int size;

    public ByteWriter() {
        this(64);
    }

    /**
     * Creates an encoder.
     *
     * @param capacity the expected size in bytes; the buffer grows as needed
     */
    public ByteWriter(int capacity) {
        bytes = new byte[Math.max(16, capacity)];
    }

    public int size() {
        return size;
    }

    private void grow(int more) {
        if (bytes.length - size < more) {
            bytes = Arrays.copyOf(bytes, Math.max(bytes.length * 2, Math.addExact(size, more)));
        }
    }

    public void u8(int value) {
        if (size == bytes.length) {
            grow(1);
        }
        bytes[size++] = (byte) value;
    }

    /** Writes an unsigned integer with 7 bits per byte, least significant first. */
    public void varUint(long value) {
        if (value < 0) {
            throw new IllegalArgumentException(value + " is negative, so it cannot be encoded as an unsigned integer");
        }
        long rest = value;
        while (rest > 0x7f) {
            u8(((int) rest & 0x7f) | 0x80);
            rest >>>= 7;
        }
        u8((int) rest);
    }

    public void varInt(long value) {
        varInt(Math.abs(value), value < 0);
    }

    /** Writes a signed integer as sign and magnitude, so that negative zero can be represented. */
    public void varInt(long amount, boolean negative) {
        long rest = amount >>> 6;
        grow(NUMBER_BYTES_MAX);
        byte[] to = bytes;
        int at = size;
        int next = (negative ? 0x40 : 0) | ((int) amount & 0x3f);
        for (; rest > 0; rest >>>= 7) {
            to[at++] = (byte) (next | 0x80);
            next = (int) rest & 0x7f;
        }
        to[at] = (byte) next;
        size = at + 1;
    }

    /** Writes the length in bytes, followed by the text in UTF-8. */
    public void string(CharSequence text) {
        if (text.length() > SHORT_TEXT) {
            // The JDK's encoder is faster, but it uses a different replacement for an unpaired surrogate.
            String whole = text.toString();
            byte[] encoded = whole.getBytes(StandardCharsets.UTF_8);
            if (new String(encoded, StandardCharsets.UTF_8).equals(whole)) {
                block(encoded);
                return;
            }
        }
        varUint(utf8Length(text));
        int length = text.length();
        grow(length);
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c < 0x80) {
                u8(c);
            } else {
                i += utf8(text, i);
            }
        }
    }

    /** Writes one non-ASCII character. Returns 1 if it was a surrogate pair, and 0 otherwise. */
    private int utf8(CharSequence text, int at) {
        char c = text.charAt(at);
        if (c < 0x800) {
            u8(0xc0 | (c >> 6));
            u8(0x80 | (c & 0x3f));
            return 0;
        }
        if (isPair(text, at)) {
            int point = Character.toCodePoint(c, text.charAt(at + 1));
            u8(0xf0 | (point >> 18));
            u8(0x80 | ((point >> 12) & 0x3f));
            u8(0x80 | ((point >> 6) & 0x3f));
            u8(0x80 | (point & 0x3f));
            return 1;
        }
        int unit = Character.isSurrogate(c) ? REPLACEMENT : c;
        u8(0xe0 | (unit >> 12));
        u8(0x80 | ((unit >> 6) & 0x3f));
        u8(0x80 | (unit & 0x3f));
        return 0;
    }

    private static boolean isPair(CharSequence text, int at) {
        return Character.isHighSurrogate(text.charAt(at))
                && at + 1 < text.length()
                && Character.isLowSurrogate(text.charAt(at + 1));
    }

    private static long utf8Length(CharSequence text) {
        long length = text.length();
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                length += c < 0x800 ? 1 : 2;
                if (isPair(text, i)) {
                    // A surrogate pair takes four bytes.
                    i++;
                }
            }
        }
        return length;
    }

    /** Writes the length, followed by the bytes. */
    public void block(byte[] value) {
        varUint(value.length);
        raw(value);
    }

    public void block(ByteWriter value) {
        varUint(value.size);
        raw(value);
    }

    public void raw(byte[] value) {
        grow(value.length);
        System.arraycopy(value, 0, bytes, size, value.length);
        size += value.length;
    }

    public void raw(ByteWriter value) {
        grow(value.size);
        System.arraycopy(value.bytes, 0, bytes, size, value.size);
        size += value.size;
    }

    /** Writes the lowest {@code count} bytes of a number, most significant first. */
    void bigEndian(long value, int count) {
        for (int i = count - 1; i >= 0; i--) {
            u8((int) (value >>> (8 * i)));
        }
    }

    public byte[] toBytes() {
        return Arrays.copyOf(bytes, size);
    }
}
