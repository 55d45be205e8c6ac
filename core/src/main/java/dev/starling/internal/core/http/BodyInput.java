package dev.starling.internal.core.http;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A received body without its framing. A read throws {@link EOFException} if the body is cut short, and {@link HttpException} if it is
 * malformed or too large. Closing it has no effect. Not thread-safe.
 */
public final class BodyInput extends InputStream {
    private static final Pattern CHUNK_SIZE = Pattern.compile("(?s)([0-9A-Fa-f]{1,15})[ \t]*(;.*)?");
    private static final int CHUNK_LINE_CHARS_MAX = 1024;
    private static final int TRAILER_CHARS_MAX = 16 << 10;

    private final Input in;
    private final Framing.Kind kind;
    private final Syntax syntax;
    private final long bytesMax;

    /** The bytes that are left of the body, or of the current chunk. */
    private long left;

    private long position;
    private boolean complete;

    /** @throws HttpException with 413 if the declared length exceeds the limit */
    public BodyInput(Input in, Framing framing, Syntax syntax, long bytesMax) throws HttpException {
        if (framing.length() > bytesMax) {
            throw HttpException.tooLarge(413, "body of " + framing.length() + " bytes", bytesMax);
        }
        this.in = in;
        this.kind = framing.kind();
        this.syntax = syntax;
        this.bytesMax = bytesMax;
        left = kind == Framing.Kind.END_OF_STREAM ? Long.MAX_VALUE : framing.length();
        complete = kind == Framing.Kind.LENGTH && left == 0;
    }

    /** Returns whether the body has been read to its end. */
    public boolean isComplete() {
        return complete;
    }

    /** Returns how many bytes have been read. */
    public long position() {
        return position;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        if (length == 0 || complete) {
            return length == 0 ? 0 : -1;
        }
        if (left == 0) {
            left = readChunkSize();
        }
        int count = left == 0 ? -1 : in.read(into, offset, (int) Math.min(length, left));
        if (count < 0) {
            if (left > 0 && kind != Framing.Kind.END_OF_STREAM) {
                throw truncated();
            }
            complete = true;
            return -1;
        }
        left -= count;
        position += count;
        if (position > bytesMax) {
            throw HttpException.tooLarge(413, "body", bytesMax);
        }
        complete = left == 0 && kind == Framing.Kind.LENGTH;
        return count;
    }

    /** Reads up to the data of the next chunk. After the last chunk, it skips the trailers and returns 0. */
    private long readChunkSize() throws IOException {
        if (position > 0) {
            readLine(0);
        }
        String line = readLine(CHUNK_LINE_CHARS_MAX);
        Matcher matcher = CHUNK_SIZE.matcher(syntax == Syntax.TOLERANT ? line.stripLeading() : line);
        if (!matcher.matches()) {
            throw HttpException.malformed(Head.quote(line) + " is not a chunk size");
        }
        long size = Long.parseLong(matcher.group(1), 16);
        if (size == 0 && (syntax != Syntax.TOLERANT || in.buffer().hasRemaining())) {
            int allowance = TRAILER_CHARS_MAX;
            for (String trailer = readLine(allowance); !trailer.isEmpty(); trailer = readLine(allowance)) {
                allowance -= trailer.length();
            }
        }
        return size;
    }

    /** Reads a line of the chunked coding, and returns it without its end. */
    private String readLine(int charsMax) throws IOException {
        StringBuilder line = new StringBuilder();
        char next = readChar();
        for (; next != '\r' && next != '\n'; next = readChar()) {
            if (line.length() >= charsMax) {
                throw HttpException.malformed(
                        "a chunk is longer than its size, or its extensions or the trailers are too long");
            }
            line.append(next);
        }
        if (next == '\r' ? readChar() != '\n' : syntax != Syntax.TOLERANT) {
            throw HttpException.malformed("a line of its chunked body does not end with CR LF");
        }
        return line.toString();
    }

    private char readChar() throws IOException {
        ByteBuffer buffer = in.buffer();
        if (!buffer.hasRemaining()) {
            throw truncated();
        }
        return (char) (buffer.get() & 0xff);
    }

    private static EOFException truncated() {
        return new EOFException("the stream ended before the end of the HTTP body");
    }
}
