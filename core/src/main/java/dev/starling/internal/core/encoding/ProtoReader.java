package dev.starling.internal.core.encoding;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.VarintDecoder;
import java.nio.ByteBuffer;
import java.util.function.LongConsumer;

/**
 * Reads a message in the protobuf wire format (protobuf.dev, Encoding) field by field, without a schema:
 *
 * <pre>{@code
 * ProtoReader in = ProtoReader.of(data);
 * while (in.next()) {
 *     switch (in.field()) {
 *         case 1 -> key = in.bytes(4096);
 *         case 2 -> sequence = in.number();
 *         default -> in.skip();
 *     }
 * }
 * }</pre>
 *
 * <p>Fields that the caller does not read are skipped. The reader allocates memory only for data that is actually
 * present. It rejects groups (wire types 3 and 4), field numbers above 2^29 − 1 and unterminated varints. Like
 * protobuf, it accepts non-minimal varints of up to ten bytes. Numbers above 2^63 − 1 are returned as negative longs.
 *
 * <p>The methods that read or skip a value throw {@link IllegalArgumentException} if the field is malformed or has
 * another wire type, and {@link IllegalStateException} if it has already been read. This class is not thread-safe.
 */
public final class ProtoReader {
    /** The largest field number. */
    public static final int FIELD_MAX = (1 << 29) - 1;

    static final int VARINT = 0;
    static final int FIXED64 = 1;
    static final int BYTES = 2;
    private static final int FIXED32 = 5;

    private final byte[] data;
    private final int end;
    private int at;
    private int field;
    private int wireType;
    private boolean pending;

    private ProtoReader(byte[] data, int from, int end) {
        this.data = data;
        this.at = from;
        this.end = end;
    }

    /**
     * Returns a reader for {@code message}. The array is not copied, so the caller must not modify it while reading.
     */
    public static ProtoReader of(byte[] message) {
        return new ProtoReader(message, 0, message.length);
    }

    /** Returns a reader for {@code message}. */
    public static ProtoReader of(Bytes message) {
        return of(message.backingArray());
    }

    /**
     * Returns a reader for the remaining bytes of a buffer that has an accessible array. The bytes are not copied, and the buffer's
     * position does not change.
     */
    @SuppressWarnings("ByteBufferBackingArray") // The array's offset is taken into account.
    public static ProtoReader wrap(ByteBuffer message) {
        int from = message.arrayOffset() + message.position();
        return new ProtoReader(message.array(), from, from + message.remaining());
    }

    /**
     * Advances to the next field, skipping the current one if it has not been read.
     *
     * @return false at the end of the message
     * @throws IllegalArgumentException if the message is malformed
     */
    public boolean next() {
        if (pending) {
            skip();
        }
        if (at == end) {
            return false;
        }
        long key = decodeVarint();
        wireType = (int) (key & 7);
        long number = key >>> 3;
        if (number < 1 || number > FIELD_MAX) {
            throw new IllegalArgumentException("a protobuf message has the invalid field number " + number);
        }
        if (wireType != VARINT && wireType != FIXED64 && wireType != BYTES && wireType != FIXED32) {
            throw new IllegalArgumentException(
                    "protobuf field " + number + " has the unsupported wire type " + wireType);
        }
        field = (int) number;
        pending = true;
        return true;
    }

    /** Returns the number of the current field. */
    public int field() {
        return field;
    }

    private void beginValue(int expectedWireType) {
        if (!pending) {
            throw new IllegalStateException("protobuf field " + field + " has already been read");
        }
        if (wireType != expectedWireType) {
            throw new IllegalArgumentException(
                    "protobuf field " + field + " has the wire type " + wireType + " instead of " + expectedWireType);
        }
        pending = false;
    }

    /** Reads the current field as an unsigned varint. */
    public long varint() {
        beginValue(VARINT);
        return decodeVarint();
    }

    /** Reads the current field as a boolean. */
    public boolean bool() {
        return varint() != 0;
    }

    /** Reads the current field as a fixed64. */
    public long fixed64() {
        beginValue(FIXED64);
        requireBytes(8);
        long value = 0;
        for (int i = 7; i >= 0; i--) {
            value = value << 8 | (data[at + i] & 0xff);
        }
        at += 8;
        return value;
    }

    /**
     * Reads the current field as bytes and returns a copy.
     *
     * @param lengthMax the maximum length in bytes
     * @throws IllegalArgumentException if the field is longer
     */
    public Bytes bytes(int lengthMax) {
        beginValue(BYTES);
        int length = length(lengthMax);
        Bytes value = Bytes.of(data, at, length);
        at += length;
        return value;
    }

    /**
     * Reads the current field as UTF-8 text. Malformed input becomes U+FFFD.
     *
     * @param lengthMax the maximum length in bytes
     * @throws IllegalArgumentException if the field is longer
     */
    public String text(int lengthMax) {
        return bytes(lengthMax).text();
    }

    /** Returns a reader for the current field as a nested message, without copying it. */
    public ProtoReader message() {
        beginValue(BYTES);
        int length = length(end - at);
        ProtoReader nested = new ProtoReader(data, at, at + length);
        at += length;
        return nested;
    }

    /** Returns the current field's bytes as a buffer that shares the message's array and whose position is 0. */
    public ByteBuffer bytesView() {
        beginValue(BYTES);
        int length = length(end - at);
        ByteBuffer value = ByteBuffer.wrap(data).slice(at, length);
        at += length;
        return value;
    }

    /** Reads one occurrence of a repeated varint field, which holds one number or, if it is packed, any count of them. */
    public void repeatedVarints(LongConsumer each) {
        if (wireType != BYTES) {
            each.accept(varint());
            return;
        }
        ProtoReader packed = message();
        while (packed.at < packed.end) {
            each.accept(packed.decodeVarint());
        }
    }

    /** Skips the current field. */
    public void skip() {
        beginValue(wireType);
        switch (wireType) {
            case VARINT -> decodeVarint();
            case FIXED64 -> {
                requireBytes(8);
                at += 8;
            }
            case BYTES -> {
                int length = length(end);
                at += length;
            }
            default -> {
                requireBytes(4);
                at += 4;
            }
        }
    }

    private int length(int lengthMax) {
        long length = decodeVarint();
        if (length < 0 || length > end - at) {
            throw new IllegalArgumentException("protobuf field " + field + " declares " + Long.toUnsignedString(length)
                    + " bytes but " + (end - at) + " follow");
        }
        if (length > lengthMax) {
            throw new IllegalArgumentException(
                    "protobuf field " + field + " has " + length + " bytes, more than the limit of " + lengthMax);
        }
        return (int) length;
    }

    private void requireBytes(int count) {
        if (end - at < count) {
            throw new IllegalArgumentException("the protobuf message ends inside field " + field);
        }
    }

    private long decodeVarint() {
        long value = 0;
        for (int index = 0; at < end; index++) {
            byte next = data[at++];
            value = VarintDecoder.addProtobuf(value, index, next);
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("the protobuf message ends inside a number");
    }
}
