package dev.starling.internal.libp2p.security.struct;

import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.Consumer;

/** Encodes structures in the TLS presentation language (RFC 8446 §3). */
public final class TlsStructWriter {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    /** Encodes a handshake message with its type and length. */
    public static byte[] message(int type, Consumer<TlsStructWriter> body) {
        return new TlsStructWriter().number(1, type).vector(3, body).toArray();
    }

    public TlsStructWriter number(int bytes, long value) {
        for (int i = bytes - 1; i >= 0; i--) {
            out.write((int) (value >>> (8 * i)));
        }
        return this;
    }

    public TlsStructWriter bytes(byte[] bytes) {
        out.writeBytes(bytes);
        return this;
    }

    public TlsStructWriter vector(int lengthBytes, Consumer<TlsStructWriter> content) {
        TlsStructWriter inner = new TlsStructWriter();
        content.accept(inner);
        return opaque(lengthBytes, inner.toArray());
    }

    public TlsStructWriter opaque(int lengthBytes, byte[] content) {
        if (content.length >>> (8 * lengthBytes) != 0) {
            throw new IllegalArgumentException(
                    content.length + " bytes do not fit a length of " + lengthBytes + " bytes");
        }
        return number(lengthBytes, content.length).bytes(content);
    }

    public TlsStructWriter extension(int type, Consumer<TlsStructWriter> content) {
        return number(2, type).vector(2, content);
    }

    public byte[] toArray() {
        return out.toByteArray();
    }

    /** Writes a vector of two-byte numbers with a two-byte length. */
    public TlsStructWriter codes(List<Integer> codes) {
        number(2, 2L * codes.size());
        codes.forEach(code -> number(2, code));
        return this;
    }

    public int length() {
        return out.size();
    }
}
