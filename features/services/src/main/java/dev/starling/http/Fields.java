package dev.starling.http;

import dev.starling.internal.core.headers.Head;
import dev.starling.internal.services.Failures;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Validates and converts header fields (RFC 9110, section 5). */
final class Fields {
    /** The syntax of a method and of a field name. */
    static final String TOKEN = "[A-Za-z0-9!#$%&'*+.^_`|~-]{1,64}";

    static final Head.Header CLOSE = new Head.Header("Connection", "close");

    private static final Pattern NAME = Pattern.compile(TOKEN);
    private static final Set<String> FRAMING = Set.of("content-length", "transfer-encoding", "connection", "upgrade");

    private Fields() {}

    /** Returns whether a header decides where a message ends, so that an application must not set it. */
    static boolean isFraming(String name) {
        return FRAMING.contains(name.toLowerCase(Locale.ROOT));
    }

    /**
     * Returns a header from an application.
     *
     * @throws IllegalArgumentException if it could be mistaken for anything but one ordinary header
     */
    static Head.Header checked(String name, String value) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(quote(name) + " is not a valid header name");
        }
        if (isFraming(name)) {
            throw new IllegalArgumentException("the header " + name
                    + " cannot be set, because Starling frames the message and sets this header itself; leave it out");
        }
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if ((c < ' ' && c != '\t') || c == 0x7f || c > 0xff) {
                // The value may be a secret, so the message does not quote it.
                throw new IllegalArgumentException(String.format(
                        Locale.ROOT, "the header %s cannot contain the character U+%04X; percent-encode it", name, (int)
                                c));
            }
        }
        return new Head.Header(name, value.strip());
    }

    static boolean contains(List<Head.Header> headers, String name) {
        return headers.stream().anyMatch(header -> header.name().equalsIgnoreCase(name));
    }

    /** Returns the headers as an unmodifiable map with case-insensitive keys. */
    static Map<String, List<String>> toMap(Head head) {
        Map<String, List<String>> map = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        for (Head.Header header : head.headers()) {
            map.computeIfAbsent(header.name(), name -> new ArrayList<>()).add(header.value());
        }
        map.replaceAll((name, values) -> List.copyOf(values));
        return Collections.unmodifiableMap(map);
    }

    /** Encodes a head with one byte for each character, as the parser reads it. */
    static byte[] encode(String startLine, List<Head.Header> headers) {
        return new Head(startLine, headers).encode(Head.LineEnd.CR_LF).text().getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Quotes untrusted text for a message. */
    static String quote(String text) {
        return '"' + Failures.printable(text, 100) + '"';
    }
}
