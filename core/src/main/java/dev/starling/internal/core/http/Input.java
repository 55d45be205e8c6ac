package dev.starling.internal.core.http;

import java.io.IOException;
import java.nio.ByteBuffer;

/** The bytes that arrive on a connection. What a reader does not consume remains for the next one. */
@FunctionalInterface
public interface Input {
    /** Returns the bytes that have not been consumed, and waits for some if necessary. The buffer is empty only at the end of the stream. */
    ByteBuffer buffer() throws IOException;

    /** Consumes at least one byte, or returns −1 at the end of the stream. */
    default int read(byte[] into, int offset, int length) throws IOException {
        ByteBuffer buffer = buffer();
        int count = Math.min(length, buffer.remaining());
        buffer.get(into, offset, count);
        return count == 0 ? -1 : count;
    }
}
