package dev.starling.internal.store.lines;

import dev.starling.internal.core.text.Texts;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads lines of limited length from a stream in UTF-8, with or without a byte-order mark. */
public final class LineInput {
    public static final int BYTES_MAX = 1 << 20;

    /** The reason why a line is invalid. */
    public enum Problem {
        NONE(""),
        TOO_LONG("a line has more than " + BYTES_MAX + " bytes; split it"),
        NOT_UTF_8("a line is not text in UTF-8; convert the input to UTF-8"),
        /** This concerns the whole input, so no line follows. */
        UTF_16("the input is UTF-16 text; convert it to UTF-8");

        /** The human-readable description. */
        public final String text;

        Problem(String text) {
            this.text = text;
        }
    }

    /**
     * A line without its terminator.
     *
     * @param text the line, or empty if it is invalid
     */
    public record Line(String text, Problem problem) {}

    private final InputStream in;
    private final byte[] buffer = new byte[64 * 1024];
    private int at;
    private int end;
    private boolean begun;
    private boolean refused;

    private final boolean splitsAtCarriageReturn;
    private boolean afterCarriageReturn;

    /** Reads lines that end with LF. A CR before it stays in the line. */
    public LineInput(InputStream in) {
        this(in, false);
    }

    private LineInput(InputStream in, boolean splitsAtCarriageReturn) {
        this.in = in;
        this.splitsAtCarriageReturn = splitsAtCarriageReturn;
    }

    /** Reads records or commands, which may end with LF, CRLF or CR. */
    public static LineInput withAnyEnding(InputStream in) {
        return new LineInput(in, true);
    }

    /** Returns the next line, or null at the end of the stream. The last line needs no terminator. */
    @Nullable
    public Line next() throws IOException {
        if (!begun) {
            begun = true;
            begin();
            refused = Texts.isUtf16(buffer, end);
            if (refused) {
                return new Line("", Problem.UTF_16);
            }
        }
        if (refused) {
            return null;
        }
        byte[] line = new byte[512];
        int length = 0;
        boolean any = false;
        while (true) {
            if (at == end && !fill()) {
                return any ? line(line, length) : null;
            }
            byte b = buffer[at++];
            boolean endsCrlf = afterCarriageReturn && b == '\n';
            afterCarriageReturn = splitsAtCarriageReturn && b == '\r';
            if (endsCrlf) {
                continue;
            }
            any = true;
            if (b == '\n' || afterCarriageReturn) {
                return line(line, length);
            }
            if (length < BYTES_MAX) {
                if (length == line.length) {
                    line = Arrays.copyOf(line, Math.min(2 * length, BYTES_MAX));
                }
                line[length] = b;
            }
            length = Math.min(length + 1, BYTES_MAX + 1);
        }
    }

    private static Line line(byte[] bytes, int length) {
        if (length > BYTES_MAX) {
            return new Line("", Problem.TOO_LONG);
        }
        try {
            return new Line(
                    StandardCharsets.UTF_8
                            .newDecoder()
                            .decode(ByteBuffer.wrap(bytes, 0, length))
                            .toString(),
                    Problem.NONE);
        } catch (CharacterCodingException e) {
            return new Line("", Problem.NOT_UTF_8);
        }
    }

    /**
     * Reads the first bytes, and skips a byte-order mark. Blocks for more input only if the first byte may start a mark.
     */
    private void begin() throws IOException {
        if (!fill()) {
            return;
        }
        int first = buffer[0] & 0xff;
        int length = first == 0xef ? 3 : first == 0xff || first == 0xfe ? 2 : 0;
        while (end < length) {
            int more = in.read(buffer, end, buffer.length - end);
            if (more <= 0) {
                return;
            }
            end += more;
        }
        if (length == 3 && (buffer[1] & 0xff) == 0xbb && (buffer[2] & 0xff) == 0xbf) {
            at = 3;
        }
    }

    private boolean fill() throws IOException {
        at = 0;
        end = Math.max(0, in.read(buffer));
        return end > 0;
    }

    /** Returns whether more input is available without blocking. */
    public boolean hasBuffered() throws IOException {
        if (afterCarriageReturn && at < end && buffer[at] == '\n') {
            afterCarriageReturn = false;
            at++;
        }
        return at < end || in.available() > 0;
    }
}
