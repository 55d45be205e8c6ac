package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * The format of one record in a segment. Numbers are big-endian.
 *
 * <pre>
 *   0        4            8          40            40 + length
 *   ┌────────┬────────────┬──────────┬─────────────┐
 *   │ length │ CRC32C of  │ key      │ value       │
 *   │ u32    │ key ‖ value│ 32 bytes │ length bytes│
 *   └────────┴────────────┴──────────┴─────────────┘
 * </pre>
 *
 * <p>The key is the SHA-256 hash of the value. Values are never empty, so a record without a value is a tombstone. A
 * run of zeros is not a valid record, because the checksum of 32 zero bytes is not zero.
 */
public final class LogRecord {
    static final int KEY_BYTES = 32;
    static final int HEAD_BYTES = 8 + KEY_BYTES;

    /** The maximum value length; a greater length indicates damage. SRP datagrams have at most 1,421 bytes. */
    public static final int VALUE_BYTES_MAX = 4096;

    private LogRecord() {}

    /** Returns the size of a record with a value of this length. */
    public static int bytes(int valueLength) {
        return HEAD_BYTES + valueLength;
    }

    public static void write(ByteBuffer to, Bytes key, byte[] value) {
        CRC32C crc = new CRC32C();
        crc.update(key.backingArray());
        crc.update(value);
        to.putInt(value.length)
                .putInt((int) crc.getValue())
                .put(key.backingArray())
                .put(value);
    }

    /** Returns the value length of the record at {@code offset}, or −1 if there is no record with a valid checksum. */
    static int valueLengthAt(byte[] data, int offset) {
        if (offset > data.length - HEAD_BYTES) {
            return -1;
        }
        int length = intAt(data, offset);
        if (length < 0 || length > VALUE_BYTES_MAX || offset + bytes(length) > data.length) {
            return -1;
        }
        CRC32C crc = new CRC32C();
        crc.update(data, offset + 8, KEY_BYTES + length);
        return (int) crc.getValue() == intAt(data, offset + 4) ? length : -1;
    }

    private static int intAt(byte[] data, int offset) {
        return (data[offset] & 255) << 24
                | (data[offset + 1] & 255) << 16
                | (data[offset + 2] & 255) << 8
                | (data[offset + 3] & 255);
    }

    static Bytes keyAt(byte[] data, int offset) {
        return Bytes.of(data, offset + 8, KEY_BYTES);
    }
}
