package dev.starling.secure;

import java.io.ByteArrayOutputStream;
import java.util.function.Consumer;

/** Encodes structures in the TLS presentation language (RFC 8446 §3). */
final class TlsStructWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Encodes a handshake message with its type and length. */
    static byte[] message(int type, Consumer<TlsStructWriter> body) {
        return new TlsStructWriter().number(1, type).vector(3, body).toArray();
    }

    TlsStructWriter number(int bytes, int value) {
        for (int i = bytes - 1; i >= 0; i--) {
            out.write(value >>> (8 * i));
        }
        return this;
    }

    TlsStructWriter bytes(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    TlsStructWriter vector(int lengthBytes, Consumer<TlsStructWriter> content) {
        TlsStructWriter inner = new TlsStructWriter();
        content.accept(inner);
        return opaque(lengthBytes, inner.toArray());
    }

    TlsStructWriter opaque(int lengthBytes, byte[] content) {
        if (content.length >>> (8 * lengthBytes) != 0) {
            throw new IllegalArgumentException(
                    content.length + " bytes do not fit a length of " + lengthBytes + " bytes");
        }
        return number(lengthBytes, content.length).bytes(content);
    }

    TlsStructWriter extension(int type, Consumer<TlsStructWriter> content) {
        return number(2, type).vector(2, content);
    }

    byte[] toArray() {
        return out.toByteArray();
    }
}
