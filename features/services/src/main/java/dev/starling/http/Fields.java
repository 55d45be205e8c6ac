package dev.starling.http;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.services.Failures;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Validates header fields (RFC 9110, section 5). */
final class Fields {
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
        if (!Head.isToken(name)) {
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

    /** Quotes untrusted text for a message. */
    static String quote(String text) {
        return '"' + Failures.printable(text, 100) + '"';
    }
}
