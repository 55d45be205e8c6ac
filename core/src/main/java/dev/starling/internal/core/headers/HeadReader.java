package dev.starling.internal.core.headers;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An incremental parser of consecutive header blocks. The input may be split anywhere, and lines may end with CR LF or
 * LF.
 */
public final class HeadReader {
    /** The maximum length of a header block. */
    public static final int HEAD_BYTES_MAX = 4096;
    /** The maximum number of headers in a block. */
    public static final int HEADERS_MAX = 64;

    private final ByteArrayOutputStream line = new ByteArrayOutputStream(128);
    private final List<String> lines = new ArrayList<>();
    private final int headBytesMax;
    private final Charset charset;
    private int bytesRead;

    /** Creates a parser in its initial state. */
    public HeadReader() {
        this(HEAD_BYTES_MAX, StandardCharsets.UTF_8);
    }

    /** Creates a reader with another size limit and character set. HTTP needs ISO 8859-1, which preserves every byte. */
    public HeadReader(int headBytesMax, Charset charset) {
        this.headBytesMax = headBytesMax;
        this.charset = charset;
    }

    /**
     * Consumes bytes up to the end of the next header block, and none beyond it.
     *
     * @return the block, or null if more bytes are needed
     * @throws IllegalArgumentException if the block is malformed or too large
     */
    public @Nullable Head read(ByteBuffer in) {
        while (in.hasRemaining()) {
            int end = in.position();
            while (end < in.limit() && in.get(end) != '\n') {
                end++;
            }
            byte[] part = new byte[end - in.position()];
            in.get(part);
            line.writeBytes(part);
            boolean ended = end < in.limit();
            if (ended) {
                in.get();
            }
            bytesRead += part.length + (ended ? 1 : 0);
            if (bytesRead > headBytesMax) {
                throw new IllegalArgumentException("a header block has more than " + headBytesMax + " bytes");
            }
            if (!ended) {
                return null;
            }
            String text = line.toString(charset);
            line.reset();
            if (text.endsWith("\r")) {
                text = text.substring(0, text.length() - 1);
            }
            if (text.isEmpty()) {
                return head();
            }
            if (lines.size() > HEADERS_MAX) {
                throw new IllegalArgumentException("a header block has more than " + HEADERS_MAX + " headers");
            }
            lines.add(text);
        }
        return null;
    }

    private Head head() {
        if (lines.isEmpty()) {
            throw new IllegalArgumentException("a header block begins with an empty line");
        }
        Head head = new Head(lines.getFirst(), headers(lines.subList(1, lines.size())));
        lines.clear();
        bytesRead = 0;
        return head;
    }

    private static List<Head.Header> headers(List<String> lines) {
        List<Head.Header> headers = new ArrayList<>();
        for (String text : lines) {
            if (text.startsWith(" ") || text.startsWith("\t")) {
                if (headers.isEmpty()) {
                    throw new IllegalArgumentException("a continuation line precedes the first header");
                }
                Head.Header before = headers.removeLast();
                headers.add(new Head.Header(before.name(), (before.value() + " " + text.strip()).strip()));
                continue;
            }
            int colon = text.indexOf(':');
            if (colon < 0) {
                throw new IllegalArgumentException("invalid header \"" + Head.abbreviate(text) + "\": it has no colon");
            }
            headers.add(new Head.Header(
                    text.substring(0, colon).strip(), text.substring(colon + 1).strip()));
        }
        return headers;
    }
}
