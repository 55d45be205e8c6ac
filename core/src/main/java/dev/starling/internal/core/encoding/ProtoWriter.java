package dev.starling.internal.core.encoding;

import dev.starling.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;

/**
 * Writes a message in the protobuf wire format (protobuf.dev, Encoding). Fields appear in the order of the calls, so
 * write them in ascending order of field number for a deterministic encoding.
 *
 * <p>The methods that write a field return this writer. They throw {@link IllegalArgumentException} if the field number
 * is not between 1 and {@link ProtoReader#FIELD_MAX}. This class is not thread-safe.
 */
public final class ProtoWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream(64);

    /** Creates a writer with an empty message. */
    public ProtoWriter() {}

    private void key(int field, int wireType) {
        if (field < 1 || field > ProtoReader.FIELD_MAX) {
            throw new IllegalArgumentException(
                    "a protobuf field number must be from 1 to " + ProtoReader.FIELD_MAX + ", not " + field);
        }
        out.writeBytes(Varint.encode((long) field << 3 | wireType));
    }

    /**
     * Writes an unsigned number or an enum value as a varint.
     *
     * @param value the value, from 0 to 2^63 − 1
     * @throws IllegalArgumentException if {@code value} is negative
     */
    public ProtoWriter varint(int field, long value) {
        key(field, ProtoReader.VARINT);
        out.writeBytes(Varint.encode(value));
        return this;
    }

    /** Writes a boolean. */
    public ProtoWriter bool(int field, boolean value) {
        return varint(field, value ? 1 : 0);
    }

    /** Writes a fixed64, which is eight bytes in little-endian order. */
    public ProtoWriter fixed64(int field, long value) {
        key(field, ProtoReader.FIXED64);
        for (int i = 0; i < 64; i += 8) {
            out.write((int) (value >>> i));
        }
        return this;
    }

    /** Writes bytes, or a nested message that is already encoded. */
    public ProtoWriter bytes(int field, byte[] value) {
        bytesHeader(field, value.length);
        out.writeBytes(value);
        return this;
    }

    /** Writes what precedes a value of this length. The caller appends that value to the encoded message. */
    public ProtoWriter bytesHeader(int field, int length) {
        key(field, ProtoReader.BYTES);
        out.writeBytes(Varint.encode(length));
        return this;
    }

    /** Writes bytes, or a nested message that is already encoded. */
    public ProtoWriter bytes(int field, Bytes value) {
        return bytes(field, value.backingArray());
    }

    /** Writes text in UTF-8. */
    public ProtoWriter text(int field, String value) {
        return bytes(field, value.getBytes(StandardCharsets.UTF_8));
    }

    /** Writes a nested message. */
    public ProtoWriter message(int field, ProtoWriter nested) {
        return bytes(field, nested.toArray());
    }

    /** Returns the number of bytes written so far. */
    public int length() {
        return out.size();
    }

    /** Returns the encoded message in a new array. */
    public byte[] toArray() {
        return out.toByteArray();
    }

    /** Returns the encoded message. */
    public Bytes toBytes() {
        return Bytes.wrap(out.toByteArray());
    }
}
