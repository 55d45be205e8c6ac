package dev.starling.internal.programs.wasm;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A growable buffer for writing a WebAssembly module. */
final class WasmWriter {
    /** The size of a placeholder, which holds a padded LEB128 number of 35 bits. */
    private static final int PLACEHOLDER_BYTES = 5;

    private byte[] bytes = new byte[256];
    private int length;

    WasmWriter u8(int value) {
        if (length == bytes.length) {
            bytes = Arrays.copyOf(bytes, 2 * length);
        }
        bytes[length++] = (byte) value;
        return this;
    }

    WasmWriter all(int... values) {
        for (int value : values) {
            u8(value);
        }
        return this;
    }

    WasmWriter all(byte[] more) {
        if (length + more.length > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + more.length));
        }
        System.arraycopy(more, 0, bytes, length, more.length);
        length += more.length;
        return this;
    }

    WasmWriter u32(long value) {
        long left = value;
        while (left >= 0x80) {
            u8((int) ((left & 0x7f) | 0x80));
            left >>>= 7;
        }
        return u8((int) left);
    }

    WasmWriter signed(long value) {
        long left = value;
        while (left < -64 || left > 63) {
            u8((int) ((left & 0x7f) | 0x80));
            left >>= 7;
        }
        return u8((int) (left & 0x7f));
    }

    WasmWriter name(String text) {
        byte[] name = text.getBytes(StandardCharsets.UTF_8);
        return u32(name.length).all(name);
    }

    /** Reserves a placeholder for {@link #set} and returns its offset. */
    int placeholder() {
        int offset = length;
        all(new byte[PLACEHOLDER_BYTES]);
        return offset;
    }

    void set(int offset, int value) {
        long left = value;
        for (int i = 0; i < PLACEHOLDER_BYTES; i++) {
            bytes[offset + i] = (byte) ((left & 0x7f) | (i < PLACEHOLDER_BYTES - 1 ? 0x80 : 0));
            left >>= 7;
        }
    }

    byte[] toArray() {
        return Arrays.copyOf(bytes, length);
    }
}
