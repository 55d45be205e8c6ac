package dev.starling.dtls;

import java.io.ByteArrayOutputStream;
import java.util.List;

/** Writes the numbers and vectors that {@link StructReader} reads. */
final class StructWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    StructWriter number(int bytes, long value) {
        for (int shift = 8 * (bytes - 1); shift >= 0; shift -= 8) {
            out.write((int) (value >>> shift));
        }
        return this;
    }

    StructWriter raw(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    StructWriter vector(int lengthBytes, byte[] content) {
        return number(lengthBytes, content.length).raw(content);
    }

    /** Writes a vector of two-byte numbers with a two-byte length. */
    StructWriter codes(List<Integer> codes) {
        number(2, 2L * codes.size());
        codes.forEach(code -> number(2, code));
        return this;
    }

    int length() {
        return out.size();
    }

    byte[] toArray() {
        return out.toByteArray();
    }
}
