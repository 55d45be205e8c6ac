package dev.starling.internal.libp2p.security.handshake;

import dev.starling.internal.libp2p.security.struct.StructCursor;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decodes structures in the TLS presentation language (RFC 8446 §3). Truncated or overlong data fails with
 * {@code bad-message}.
 */
public final class TlsStructReader extends StructCursor<TlsException> {
    private static final int EXTENSIONS_MAX = 64;

    private TlsStructReader(byte[] in, int from, int end) {
        super(in, from, end);
    }

    @Override
    protected TlsException truncated(int neededBytes) {
        return TlsException.malformed(
                "a field of a TLS message needs " + neededBytes + " bytes, but only " + (end - at) + " are left");
    }

    @Override
    protected TlsException overlong() {
        return TlsException.malformed((end - at) + " unexpected bytes follow the last field of a TLS message");
    }

    /** Returns a reader for the body of a handshake message, which follows the type and the length. */
    public static TlsStructReader body(byte[] message) {
        return new TlsStructReader(message, TlsHandshakeMessages.HEADER_BYTES, message.length);
    }

    static TlsStructReader of(byte[] bytes) {
        return new TlsStructReader(bytes, 0, bytes.length);
    }

    /** Reads a vector with a length prefix of {@code lengthBytes}, and returns a reader for its content. */
    public TlsStructReader vector(int lengthBytes, int min) throws TlsException {
        int length = number(lengthBytes);
        if (length < min) {
            throw TlsException.malformed("a list in a TLS message has " + length + " bytes; the minimum is " + min);
        }
        return new TlsStructReader(in, skip(length), at);
    }

    /** Reads a vector with a length prefix of {@code lengthBytes}, and returns its content. */
    public byte[] opaque(int lengthBytes, int min) throws TlsException {
        return vector(lengthBytes, min).rest();
    }

    /** Returns whether an extension that consists of one vector of 16-bit numbers contains {@code wanted}. */
    static boolean listHas(byte[] extension, int lengthBytes, int wanted) throws TlsException {
        TlsStructReader in = of(extension);
        boolean found = false;
        for (int number : in.numbers(lengthBytes)) {
            found |= number == wanted;
        }
        in.finish();
        return found;
    }

    /** Reads a vector of 16-bit numbers. */
    int[] numbers(int lengthBytes) throws TlsException {
        TlsStructReader list = vector(lengthBytes, 2);
        int[] numbers = new int[(list.end - list.at) / 2];
        for (int i = 0; i < numbers.length; i++) {
            numbers[i] = list.number(2);
        }
        list.finish();
        return numbers;
    }

    /** Reads a list of extensions, keyed by type. Duplicates are rejected (RFC 8446 §4.2). */
    SortedMap<Integer, byte[]> extensions() throws TlsException {
        TlsStructReader list = vector(2, 0);
        SortedMap<Integer, byte[]> found = new TreeMap<>();
        while (list.hasMore()) {
            int type = list.number(2);
            if (found.put(type, list.opaque(2, 0)) != null || found.size() > EXTENSIONS_MAX) {
                throw TlsException.illegal("extension " + type + " is a duplicate or exceeds the limit on extensions");
            }
        }
        return found;
    }
}
