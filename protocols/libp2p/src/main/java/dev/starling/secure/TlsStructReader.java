package dev.starling.secure;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Decodes structures in the TLS presentation language (RFC 8446 §3). Truncated or overlong data fails with
 * {@code bad-message}.
 */
final class TlsStructReader {
    private static final int EXTENSIONS_MAX = 64;

    private final byte[] in;
    private final int end;
    private int at;

    private TlsStructReader(byte[] in, int from, int end) {
        this.in = in;
        at = from;
        this.end = end;
    }

    /** Returns a reader for the body of a handshake message, which follows the type and the length. */
    static TlsStructReader body(byte[] message) {
        return new TlsStructReader(message, TlsHandshakeMessages.HEADER_BYTES, message.length);
    }

    static TlsStructReader of(byte[] bytes) {
        return new TlsStructReader(bytes, 0, bytes.length);
    }

    boolean hasMore() {
        return at < end;
    }

    /** Checks that no bytes remain after the last field. */
    void finish() throws TlsException {
        if (at != end) {
            throw TlsException.malformed((end - at) + " unexpected bytes follow the last field of a TLS message");
        }
    }

    /** Reads an unsigned number of up to three bytes. */
    int number(int bytes) throws TlsException {
        require(bytes);
        int value = 0;
        for (int i = 0; i < bytes; i++) {
            value = value << 8 | (in[at++] & 0xff);
        }
        return value;
    }

    byte[] bytes(int count) throws TlsException {
        require(count);
        at += count;
        return Arrays.copyOfRange(in, at - count, at);
    }

    private void require(int count) throws TlsException {
        if (count > end - at) {
            throw TlsException.malformed(
                    "a field of a TLS message needs " + count + " bytes, but only " + (end - at) + " are left");
        }
    }

    /** Reads a vector with a length prefix of {@code lengthBytes}, and returns a reader for its content. */
    TlsStructReader vector(int lengthBytes, int min) throws TlsException {
        int length = number(lengthBytes);
        if (length < min) {
            throw TlsException.malformed("a list in a TLS message has " + length + " bytes; the minimum is " + min);
        }
        require(length);
        at += length;
        return new TlsStructReader(in, at - length, at);
    }

    /** Reads a vector with a length prefix of {@code lengthBytes}, and returns its content. */
    byte[] opaque(int lengthBytes, int min) throws TlsException {
        TlsStructReader content = vector(lengthBytes, min);
        return content.bytes(content.end - content.at);
    }

    /** Reads a vector of 16-bit numbers, and returns whether it contains {@code wanted}. */
    boolean listHas(int lengthBytes, int wanted) throws TlsException {
        TlsStructReader list = vector(lengthBytes, 2);
        boolean found = false;
        while (list.hasMore()) {
            found |= list.number(2) == wanted;
        }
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
