package dev.starling.dtls;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads the big-endian numbers and length-prefixed vectors of the TLS presentation language (RFC 5246 §4). */
final class StructReader {
    private final byte[] in;
    private final int end;
    private int at;

    StructReader(byte[] in) {
        this(in, 0, in.length);
    }

    StructReader(byte[] in, int from, int end) {
        this.in = in;
        this.end = end;
        at = from;
    }

    boolean hasMore() {
        return at < end;
    }

    int position() {
        return at;
    }

    /** Reads an unsigned number of one to three bytes. */
    int number(int bytes) throws DtlsException {
        require(bytes);
        int value = 0;
        for (int i = 0; i < bytes; i++) {
            value = (value << 8) | (in[at++] & 0xff);
        }
        return value;
    }

    StructReader slice(int bytes) throws DtlsException {
        require(bytes);
        at += bytes;
        return new StructReader(in, at - bytes, at);
    }

    /** Reads a vector whose length field has the given size. */
    StructReader vector(int lengthBytes) throws DtlsException {
        return slice(number(lengthBytes));
    }

    byte[] rest() {
        byte[] rest = Arrays.copyOfRange(in, at, end);
        at = end;
        return rest;
    }

    /** Reads all remaining bytes as numbers of the given size. */
    List<Integer> numbers(int bytes) throws DtlsException {
        List<Integer> all = new ArrayList<>();
        while (hasMore()) {
            all.add(number(bytes));
        }
        return all;
    }

    void finish() throws DtlsException {
        if (hasMore()) {
            throw DtlsException.malformed((end - at) + " extra bytes follow the last field of a DTLS message");
        }
    }

    private void require(int bytes) throws DtlsException {
        if (bytes > end - at) {
            throw DtlsException.malformed("a field of " + bytes + " bytes exceeds its DTLS message");
        }
    }
}
