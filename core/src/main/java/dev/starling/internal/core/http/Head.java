package dev.starling.internal.core.http;

import dev.starling.core.Bytes;
import dev.starling.internal.core.text.VisibleText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The start line and the headers of a message. No part can contain a line break, and names are compared without regard to case.
 *
 * @param headers the headers, in order
 */
public record Head(String line, List<Header> headers) {
    private static final int QUOTED_CHARS_MAX = 40;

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
     * @param name an HTTP token
     * @param value the value, without leading or trailing white space
     */
    public record Header(String name, String value) {
        /** Announces that the connection ends with this message. */
        public static final Header CLOSE = new Header("Connection", "close");

        public Header {
            if (!isToken(name)) {
                throw new IllegalArgumentException(quote(name) + " is not a valid header name");
            }
            check(value);
            if (!value.equals(value.strip())) {
                throw new IllegalArgumentException("a header value must not start or end with white space");
            }
        }
    }

    public Head {
        check(line);
        headers = List.copyOf(headers);
        if (line.isBlank()) {
            throw new IllegalArgumentException("a start line must not be blank");
        }
    }

    /** Creates a head with a start line and no headers. */
    public Head(String line) {
        this(line, List.of());
    }

    /** Returns whether text has the syntax of a method or a header name (RFC 9110 §5.6.2). */
    public static boolean isToken(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            boolean plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (!plain && c != '-' && "!#$%&'*+.^_`|~".indexOf(c) < 0) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /** Returns a copy with one more header. */
    public Head with(String name, String value) {
        List<Header> more = new ArrayList<>(headers);
        more.add(new Header(name, value));
        return new Head(line, more);
    }

    /** Returns the values of a header, in order. */
    public List<String> values(String name) {
        List<String> values = new ArrayList<>();
        for (Header header : headers) {
            if (header.name().equalsIgnoreCase(name)) {
                values.add(header.value());
            }
        }
        return values;
    }

    /** Returns the value of a header. The values of a repeated header are joined with commas. */
    public Optional<String> value(String name) {
        List<String> values = values(name);
        return values.isEmpty() ? Optional.empty() : Optional.of(String.join(",", values));
    }

    /** Returns the first value of a header, or the empty string. */
    public String first(String name) {
        List<String> values = values(name);
        return values.isEmpty() ? "" : values.getFirst();
    }

    /** Returns the value of a header that occurs exactly once, and the empty string otherwise. */
    public String only(String name) {
        List<String> values = values(name);
        return values.size() == 1 ? values.getFirst() : "";
    }

    /** Returns all values of a header, split at commas and stripped. */
    public List<String> tokens(String name) {
        List<String> tokens = new ArrayList<>();
        for (String value : values(name)) {
            for (String token : value.split(",", -1)) {
                tokens.add(token.strip());
            }
        }
        return tokens;
    }

    /** Returns whether a header occurs. */
    public boolean has(String name) {
        return !values(name).isEmpty();
    }

    /** Returns whether a header contains a token, ignoring case. */
    public boolean has(String name, String token) {
        for (String present : tokens(name)) {
            if (present.equalsIgnoreCase(token)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a header has the value {@code True}, ignoring case. */
    public boolean says(String name) {
        return value(name).filter("true"::equalsIgnoreCase).isPresent();
    }

    /** Returns the headers as an unmodifiable map with case-insensitive keys. */
    public Map<String, List<String>> toMap() {
        Map<String, List<String>> map = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Header header : headers) {
            map.computeIfAbsent(header.name(), name -> new ArrayList<>()).add(header.value());
        }
        map.replaceAll((name, values) -> List.copyOf(values));
        return Collections.unmodifiableMap(map);
    }

    /** Encodes an HTTP head with one byte for each character, including the final empty line. */
    public byte[] encode() {
        return text(LineEnd.CR_LF).getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Encodes a Gnutella head in UTF-8, including the final empty line. */
    public Bytes encode(LineEnd end) {
        return Bytes.wrap(text(end).getBytes(StandardCharsets.UTF_8));
    }

    private String text(LineEnd end) {
        StringBuilder text = new StringBuilder(1024).append(line).append(end.text);
        for (Header header : headers) {
            text.append(header.name()).append(": ").append(header.value()).append(end.text);
        }
        return text.append(end.text).toString();
    }

    private static void check(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (text.charAt(i) < ' ' && text.charAt(i) != '\t') {
                throw new IllegalArgumentException("a head contains the control character " + (int) text.charAt(i));
            }
        }
    }

    /** Quotes the beginning of untrusted text for a message. */
    public static String quote(String text) {
        String shown = text.length() <= QUOTED_CHARS_MAX ? text : text.substring(0, QUOTED_CHARS_MAX) + "…";
        return '"' + VisibleText.inline(shown) + '"';
    }
}
