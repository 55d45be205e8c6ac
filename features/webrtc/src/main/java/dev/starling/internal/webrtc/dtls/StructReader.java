package dev.starling.internal.webrtc.dtls;

import dev.starling.internal.libp2p.security.struct.StructCursor;
import java.util.ArrayList;
import java.util.List;

/** Reads the big-endian numbers and length-prefixed vectors of the TLS presentation language (RFC 5246 §4). */
final class StructReader extends StructCursor<DtlsException> {
    StructReader(byte[] in) {
        this(in, 0, in.length);
    }

    StructReader(byte[] in, int from, int end) {
        super(in, from, end);
    }

    @Override
    protected DtlsException truncated(int neededBytes) {
        return DtlsException.malformed("a field of " + neededBytes + " bytes exceeds its DTLS message");
    }

    @Override
    protected DtlsException overlong() {
        return DtlsException.malformed((end - at) + " extra bytes follow the last field of a DTLS message");
    }

    StructReader slice(int bytes) throws DtlsException {
        return new StructReader(in, skip(bytes), at);
    }

    /** Reads a vector whose length field has the given size. */
    StructReader vector(int lengthBytes) throws DtlsException {
        return slice(number(lengthBytes));
    }

    /** Reads a vector after which nothing may follow. */
    StructReader lastVector(int lengthBytes) throws DtlsException {
        StructReader content = vector(lengthBytes);
        finish();
        return content;
    }

    /** Reads all remaining bytes as numbers of the given size. */
    List<Integer> numbers(int bytes) throws DtlsException {
        List<Integer> all = new ArrayList<>();
        while (hasMore()) {
            all.add(number(bytes));
        }
        return all;
    }
}
