package dev.starling.internal.host.spi;

import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.ByteArrayOutputStream;

/** The reads of a {@link Stream} that consist of several partial reads. */
final class WholeReads {
    private WholeReads() {}

    static byte[] exactly(Stream stream, int length) {
        byte[] all = new byte[length];
        int at = 0;
        while (at < length) {
            int bytes = stream.read(all, at, length - at);
            if (bytes < 0) {
                throw truncated(stream.protocol(), at, length);
            }
            at += bytes;
        }
        return all;
    }

    static byte[] all(Stream stream, int max) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
            if (all.size() + part.length > max) {
                throw tooLarge(stream.protocol(), max);
            }
            all.writeBytes(part);
        }
        return all.toByteArray();
    }

    private static PeerException truncated(String protocol, int received, int expected) {
        return new PeerException(
                PeerException.Code.RESET,
                "the stream for " + protocol + " ended after " + received + " of " + expected
                        + " bytes; the other side has closed it too early");
    }

    private static PeerException tooLarge(String protocol, int bytesMax) {
        return new PeerException(
                PeerException.Code.TOO_LARGE,
                "more than " + bytesMax + " bytes came on the stream for " + protocol
                        + "; send less, or read with a higher limit");
    }
}
