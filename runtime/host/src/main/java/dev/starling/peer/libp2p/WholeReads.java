package dev.starling.peer.libp2p;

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
                throw StreamExceptions.truncated(stream.protocol(), at, length);
            }
            at += bytes;
        }
        return all;
    }

    static byte[] all(Stream stream, int max) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
            if (all.size() + part.length > max) {
                throw StreamExceptions.tooLarge(stream.protocol(), max);
            }
            all.writeBytes(part);
        }
        return all.toByteArray();
    }
}
