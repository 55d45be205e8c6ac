package dev.starling.internal.programs.wasm;

import dev.starling.compute.ProgramRefused;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** A bounds-checked reader for the numbers and names in a WebAssembly module. */
final class WasmReader {
    private static final int NAME_BYTES_MAX = 1_024;

    private final byte[] bytes;
    private final int end;
    private int at;

    WasmReader(byte[] bytes, int from, int to) {
        this.bytes = bytes;
        at = from;
        end = to;
    }

    static ProgramRefused truncated() {
        return new ProgramRefused("it is cut off, or a length in it is wrong: copy or build the file again");
    }

    boolean more() {
        return at < end;
    }

    int left() {
        return end - at;
    }

    int at() {
        return at;
    }

    int u8() {
        if (at >= end) {
            throw truncated();
        }
        return bytes[at++] & 0xff;
    }

    /** Reads an unsigned LEB128 number of up to 32 bits. */
    long u32() {
        long value = 0;
        for (int shift = 0; shift < 35; shift += 7) {
            int next = u8();
            value |= (long) (next & 0x7f) << shift;
            if (next < 0x80) {
                if (value > 0xffff_ffffL) {
                    break;
                }
                return value;
            }
        }
        throw new ProgramRefused(
                "a number in it has more than 32 bits: the file is damaged, so copy or build it again");
    }

    /**
     * Reads a count and rejects the module if it exceeds the limit. {@code what} names the counted items in the
     * message.
     */
    int count(int most, String what) {
        long value = u32();
        if (value > most) {
            throw new ProgramRefused("it has " + value + " " + what + ", more than the limit of " + most);
        }
        return (int) value;
    }

    /** Skips a signed LEB128 number. */
    void signed(int bytesMax) {
        for (int i = 0; i < bytesMax; i++) {
            if (u8() < 0x80) {
                return;
            }
        }
        throw new ProgramRefused("a number in it is too long: the file is damaged, so copy or build it again");
    }

    void skip(long length) {
        if (length < 0 || length > left()) {
            throw truncated();
        }
        at += (int) length;
    }

    /** Reads a length-prefixed section and returns a reader for it. */
    WasmReader part() {
        long length = u32();
        int from = at;
        skip(length);
        return new WasmReader(bytes, from, at);
    }

    String name() {
        WasmReader name = part();
        if (name.left() > NAME_BYTES_MAX) {
            throw new ProgramRefused("a name in it has more than " + NAME_BYTES_MAX + " bytes: shorten it");
        }
        return new String(bytes, name.at, name.left(), StandardCharsets.UTF_8);
    }

    byte[] copy(int from, int to) {
        return Arrays.copyOfRange(bytes, from, to);
    }
}
