package dev.starling.internal.core.headers;

import dev.starling.core.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An HTTP-style header block.
 *
 * @param line the start line
 * @param headers the headers, in order
 */
public record Head(String line, List<Header> headers) {
    private static final int NAME_CHARS_MAX = 64;

    /** A line terminator. */
    public enum LineEnd {
        /** The terminator of Gnutella 0.6 and HTTP. */
        CR_LF("\r\n"),
        /** The terminator of Gnutella 0.4 and {@code GIV}. */
        LF("\n");

        private final String text;

        LineEnd(String text) {
            this.text = text;
        }
    }

    /**
     * A header field.
     *
     * @param name an HTTP token; names are case-insensitive
     * @param value the value, without leading or trailing white space
     */
    public record Header(String name, String value) {
        public Header {
            if (!isName(name)) {
                throw new IllegalArgumentException("invalid header name \"" + abbreviate(name) + "\"");
            }
            check(value);
            if (!value.equals(value.strip())) {
                throw new IllegalArgumentException("a header value must not start or end with white space");
            }
        }
    }

    private static boolean isName(String name) {
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!plain && "!#$%&'*+.^_`|~-".indexOf(c) < 0) {
                return false;
            }
        }
        return !name.isEmpty() && name.length() <= NAME_CHARS_MAX;
    }

    public Head {
        check(line);
        headers = List.copyOf(headers);
        if (line.isBlank()) {
            throw new IllegalArgumentException("the start line of a header block must not be blank");
        }
    }

    /** Creates a block with a start line and no headers. */
    public Head(String line) {
        this(line, List.of());
    }

    /** Returns a copy with one more header. */
    public Head with(String name, String value) {
        List<Header> more = new ArrayList<>(headers);
        more.add(new Header(name, value));
        return new Head(line, more);
    }

    /** Returns the value of a header. The values of a repeated header are joined with commas. */
    public Optional<String> value(String name) {
        StringBuilder joined = new StringBuilder();
        boolean found = false;
        for (Header header : headers) {
            if (header.name().equalsIgnoreCase(name)) {
                joined.append(found ? "," : "").append(header.value());
                found = true;
            }
        }
        return found ? Optional.of(joined.toString()) : Optional.empty();
    }

    /** Returns whether a header has the value {@code True}, ignoring case. */
    public boolean says(String name) {
        return value(name).filter("true"::equalsIgnoreCase).isPresent();
    }

    /** Encodes the block, including the final empty line. */
    public Bytes encode(LineEnd end) {
        StringBuilder text = new StringBuilder(line).append(end.text);
        for (Header header : headers) {
            text.append(header.name()).append(": ").append(header.value()).append(end.text);
        }
        return Bytes.wrap(text.append(end.text).toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void check(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' && text.charAt(i) != '\t') {
                throw new IllegalArgumentException(
                        "a header block contains the control character " + (int) text.charAt(i));
            }
        }
    }

    static String abbreviate(String text) {
        return text.length() <= 40 ? text : text.substring(0, 40) + "…";
    }
}
