package dev.starling.internal.core.util;

import java.io.ByteArrayOutputStream;

/** Writes CBOR (RFC 8949 §3) with the shortest heads and 64-bit floats, as DAG-CBOR requires. The major types are in {@link CborReader}. */
public final class CborWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Writes the head of an item. The argument is unsigned. */
    public void head(int major, long argument) {
        int bits = Long.SIZE - Long.numberOfLeadingZeros(argument);
        if (argument >= 0 && argument < CborReader.ARGUMENT_FOLLOWS) {
            out.write(major << 5 | (int) argument);
        } else {
            wideHead(major, argument, bits <= 8 ? 1 : bits <= 16 ? 2 : bits <= 32 ? 4 : 8);
        }
    }

    /** Writes a byte string or a text string. */
    public void string(int major, byte[] content) {
        head(major, content.length);
        out.writeBytes(content);
    }

    public void float64(double number) {
        wideHead(CborReader.SIMPLE, Double.doubleToLongBits(number), Long.BYTES);
    }

    public byte[] toArray() {
        return out.toByteArray();
    }

    private void wideHead(int major, long argument, int bytes) {
        out.write(major << 5 | (CborReader.ARGUMENT_FOLLOWS + Integer.numberOfTrailingZeros(bytes)));
        for (int shift = Byte.SIZE * (bytes - 1); shift >= 0; shift -= Byte.SIZE) {
            out.write((int) (argument >>> shift));
        }
    }
}
