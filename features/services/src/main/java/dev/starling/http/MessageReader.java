package dev.starling.http;

import dev.starling.internal.core.headers.Head;
import dev.starling.internal.core.headers.HeadReader;
import dev.starling.internal.services.Failures;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Reads heads, lines and bytes from a stream. All methods block and throw {@link PeerException}. Not thread-safe. */
final class MessageReader {
    private final Supplier<byte[]> source;
    private final int headBytesMax;
    private ByteBuffer buffer = ByteBuffer.allocate(0);

    /** @param source returns the next bytes of the stream, or none at its end */
    MessageReader(Supplier<byte[]> source, int headBytesMax) {
        this.source = source;
        this.headBytesMax = headBytesMax;
    }

    private boolean fill() {
        if (!buffer.hasRemaining()) {
            buffer = ByteBuffer.wrap(source.get());
        }
        return buffer.hasRemaining();
    }

    Head readHead() {
        HeadReader parser = new HeadReader(headBytesMax, StandardCharsets.ISO_8859_1);
        long consumed = 0;
        while (fill()) {
            consumed -= buffer.position();
            try {
                Head head = parser.read(buffer);
                if (head != null) {
                    return head;
                }
            } catch (IllegalArgumentException e) {
                throw consumed + buffer.position() > headBytesMax
                        ? tooLarge("head", headBytesMax)
                        : malformed(Failures.printable(String.valueOf(e.getMessage()), 200));
            }
            consumed += buffer.position();
        }
        throw truncated("head");
    }

    /** Reads a line of the chunked coding, which must end with CR LF, and returns it without them. */
    String readLine(int charsMax) {
        StringBuilder line = new StringBuilder();
        for (char c = readChar(); c != '\r'; c = readChar()) {
            if (c == '\n') {
                throw malformed("a line of its chunked body ends without CR");
            }
            if (line.length() >= charsMax) {
                throw malformed("a chunk is longer than its size, or its extensions or the trailers are too long");
            }
            line.append(c);
        }
        if (readChar() != '\n') {
            throw malformed("a line of its chunked body ends without LF");
        }
        return line.toString();
    }

    private char readChar() {
        if (!fill()) {
            throw truncated("body");
        }
        return (char) (buffer.get() & 0xff);
    }

    /** Reads at least one byte, or returns −1 at the end of the stream. */
    int read(byte[] into, int offset, int length) {
        if (!fill()) {
            return -1;
        }
        int count = Math.min(length, buffer.remaining());
        buffer.get(into, offset, count);
        return count;
    }

    static PeerException malformed(String reason) {
        return new PeerException(PeerException.Code.PROTOCOL, "the HTTP message is malformed: " + reason);
    }

    static PeerException truncated(String part) {
        return new PeerException(PeerException.Code.RESET, "the stream ended before the end of the HTTP " + part);
    }

    static PeerException tooLarge(String part, long bytesMax) {
        return new PeerException(
                PeerException.Code.TOO_LARGE,
                "the HTTP " + part + " exceeds the receiver's limit of " + bytesMax + " bytes");
    }
}
