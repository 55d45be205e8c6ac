package dev.starling.internal.core.http;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An incremental parser of consecutive heads (RFC 9112 §2 to §5). The input may be split anywhere. */
public final class HeadReader {
    /** The maximum length of a Gnutella head. */
    public static final int HEAD_BYTES_MAX = 4096;

    /** The maximum number of headers from a peer. */
    public static final int HEADERS_MAX = 64;

    private static final byte DELETE = 0x7f;

    private final Syntax syntax;
    private final HeadLimits limits;
    private final Charset charset;
    private final List<String> lines = new ArrayList<>();
    private byte[] line = new byte[128];
    private int lineLength;
    private int startLineBytes;
    private int headBytes;
    private int emptyLines;
    private int firstByte = -1;

    /** Creates a parser for Gnutella, whose heads are UTF-8. */
    public HeadReader() {
        this(Syntax.LENIENT, HeadLimits.of(HEAD_BYTES_MAX, HEADERS_MAX), StandardCharsets.UTF_8);
    }

    /** Creates a parser for HTTP, which yields one character for each byte. */
    public HeadReader(Syntax syntax, HeadLimits limits) {
        this(syntax, limits, StandardCharsets.ISO_8859_1);
    }

    private HeadReader(Syntax syntax, HeadLimits limits, Charset charset) {
        this.syntax = syntax;
        this.limits = limits;
        this.charset = charset;
    }

    /** Returns the first byte of the latest head, or −1 if there has been none. It tells which other protocol a peer speaks. */
    public int firstByte() {
        return firstByte;
    }

    /** Blocks until the next head is complete, and consumes no byte beyond it. */
    public Head read(Input in) throws IOException {
        Head head = null;
        while (head == null) {
            head = read(more(in));
        }
        return head;
    }

    /**
     * Consumes bytes up to the end of the next head, and none beyond it.
     *
     * @return the head, or null if more bytes are needed
     * @throws HttpException if the head is malformed or too large
     */
    public @Nullable Head read(ByteBuffer in) throws HttpException {
        while (in.hasRemaining()) {
            int at = in.position();
            byte next = in.get(at);
            if (headBytes == 0) {
                firstByte = next == '\r' || next == '\n' ? -1 : next & 0xff;
            }
            int end = at + Math.min(in.remaining(), room());
            if (syntax == Syntax.STRICT) {
                checkStrictly(next);
            }
            if (next == '\n') {
                in.get();
                headBytes++;
                if (endLine()) {
                    return endHead();
                }
            } else {
                // Printable characters need no check of their own, unless they follow a CR.
                int stop = at + 1;
                while (next != '\r' && stop < end && isPrintable(in.get(stop))) {
                    stop++;
                }
                append(in, stop - at);
            }
        }
        return null;
    }

    private static boolean isPrintable(byte character) {
        return character >= ' ' && character != DELETE;
    }

    private void append(ByteBuffer in, int count) {
        if (count > line.length - lineLength) {
            line = Arrays.copyOf(line, 2 * (lineLength + count));
        }
        in.get(line, lineLength, count);
        lineLength += count;
        headBytes += count;
    }

    static ByteBuffer more(Input in) throws IOException {
        ByteBuffer buffer = in.buffer();
        if (!buffer.hasRemaining()) {
            throw new EOFException("the stream ended before the end of the HTTP head");
        }
        return buffer;
    }

    /** Returns how many more bytes the limits allow, which is at least one. */
    private int room() throws HttpException {
        int ofPart = startLineBytes == 0
                ? limits.lineBytesMax() - headBytes
                : limits.headersBytesMax() - (headBytes - startLineBytes);
        if (startLineBytes == 0 && ofPart == 0) {
            throw HttpException.tooLarge(414, "start line", headBytes);
        }
        if (ofPart == 0 || headBytes == limits.bytesMax()) {
            throw HttpException.tooLarge(431, "head", headBytes);
        }
        return Math.min(ofPart, limits.bytesMax() - headBytes);
    }

    private void checkStrictly(byte next) throws HttpException {
        if ((next == '\n') != followsCr()) {
            throw HttpException.malformed("a line does not end with CR LF");
        }
        if (next >= 0 && !isPrintable(next) && next != '\r' && next != '\n' && next != '\t') {
            throw HttpException.malformed("its head has a control character");
        }
    }

    private boolean followsCr() {
        return lineLength > 0 && line[lineLength - 1] == '\r';
    }

    /** Returns whether the line ends the head. */
    private boolean endLine() throws HttpException {
        String text = new String(line, 0, followsCr() ? lineLength - 1 : lineLength, charset);
        lineLength = 0;
        if (text.isEmpty() && lines.isEmpty()) {
            if (emptyLines++ == limits.emptyLinesMax()) {
                throw HttpException.malformed("it begins with an empty line");
            }
            headBytes = 0;
            return false;
        }
        if (text.isEmpty()) {
            return true;
        }
        if (lines.size() > limits.headersMax()) {
            // A peer learns from 431 that the head has too many bytes, which is a limit that an application can raise.
            throw new HttpException(
                    syntax == Syntax.STRICT ? 431 : 400, "the head has more than " + limits.headersMax() + " headers");
        }
        startLineBytes = lines.isEmpty() ? headBytes : startLineBytes;
        lines.add(text);
        return false;
    }

    private Head endHead() throws HttpException {
        try {
            List<Head.Header> headers = new ArrayList<>(lines.size());
            for (String text : lines.subList(1, lines.size())) {
                try {
                    addHeader(text, headers);
                } catch (IllegalArgumentException invalid) {
                    if (syntax != Syntax.TOLERANT) {
                        throw invalid;
                    }
                }
            }
            return new Head(lines.getFirst(), headers);
        } catch (IllegalArgumentException invalid) {
            throw HttpException.malformed(String.valueOf(invalid.getMessage()));
        } finally {
            lines.clear();
            startLineBytes = 0;
            headBytes = 0;
            emptyLines = 0;
        }
    }

    private void addHeader(String text, List<Head.Header> headers) {
        if (text.startsWith(" ") || text.startsWith("\t")) {
            if (headers.isEmpty() || syntax == Syntax.STRICT) {
                throw new IllegalArgumentException("a header begins with white space");
            }
            Head.Header folded = headers.removeLast();
            headers.add(new Head.Header(folded.name(), (folded.value() + " " + text.strip()).strip()));
            return;
        }
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("the header " + Head.quote(text) + " has no colon");
        }
        String name = text.substring(0, colon);
        headers.add(new Head.Header(
                syntax == Syntax.STRICT ? name : name.strip(),
                text.substring(colon + 1).strip()));
    }
}
