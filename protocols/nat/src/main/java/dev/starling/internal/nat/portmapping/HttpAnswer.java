package dev.starling.internal.nat.portmapping;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * An HTTP response from a router (RFC 9112): status, headers and a body that is delimited by Content-Length, by chunked
 * encoding or by the end of the connection. An SSDP response has the same format without a body.
 *
 * @param headers the headers by lower-case name; of repeated headers, the first
 */
public record HttpAnswer(int status, Map<String, String> headers, byte[] body) {
    /** The maximum size of a response. A router's description takes a few kilobytes. */
    public static final int BYTES_MAX = 64 << 10;

    private static final int HEADERS_MAX = 64;

    /** Returns whether the response is complete, so that the caller need not wait for the connection to close. */
    public static boolean isWhole(byte[] data) {
        return read(data, false).isPresent();
    }

    /**
     * Parses all bytes received until the connection closed. Returns empty if the response is malformed or incomplete.
     */
    public static Optional<HttpAnswer> of(byte[] data) {
        return read(data, true);
    }

    private static Optional<HttpAnswer> read(byte[] data, boolean ended) {
        // Latin-1 maps each byte to one character, so offsets in the text equal offsets in the data.
        String text = new String(data, StandardCharsets.ISO_8859_1);
        int end = text.indexOf("\r\n\r\n");
        if (end < 0 || data.length > BYTES_MAX) {
            return Optional.empty();
        }
        String[] lines = text.substring(0, end).split("\r\n", HEADERS_MAX + 1);
        Optional<Integer> status = status(lines[0]);
        if (status.isEmpty() || lines.length > HEADERS_MAX) {
            return Optional.empty();
        }
        Map<String, String> headers = new LinkedHashMap<>();
        for (int i = 1; i < lines.length; i++) {
            int colon = lines[i].indexOf(':');
            if (colon > 0) {
                headers.putIfAbsent(
                        lines[i].substring(0, colon).strip().toLowerCase(Locale.ROOT),
                        lines[i].substring(colon + 1).strip());
            }
        }
        return body(headers, text.substring(end + 4), ended)
                .map(body -> new HttpAnswer(status.get(), headers, body.getBytes(StandardCharsets.ISO_8859_1)));
    }

    /** Parses a status line such as {@code HTTP/1.1 200 OK}. */
    private static Optional<Integer> status(String line) {
        boolean valid = line.matches("HTTP/1\\.[0-9] [1-9][0-9]{2}( .*)?");
        return valid ? Optional.of(Integer.parseInt(line.substring(9, 12))) : Optional.empty();
    }

    private static Optional<String> body(Map<String, String> headers, String rest, boolean ended) {
        if (headers.getOrDefault("transfer-encoding", "").equalsIgnoreCase("chunked")) {
            return chunks(rest);
        }
        String length = headers.get("content-length");
        if (length == null) {
            return ended ? Optional.of(rest) : Optional.empty();
        }
        int bytes = number(length, 10);
        return bytes >= 0 && bytes <= rest.length() ? Optional.of(rest.substring(0, bytes)) : Optional.empty();
    }

    private static Optional<String> chunks(String rest) {
        StringBuilder body = new StringBuilder();
        int at = 0;
        while (true) {
            int line = rest.indexOf("\r\n", at);
            int size = line < 0
                    ? -1
                    : number(rest.substring(at, line).split(";", 2)[0].strip(), 16);
            if (size == 0) {
                return Optional.of(body.toString());
            }
            int from = line + 2;
            if (size < 0 || from + size + 2 > rest.length()) {
                return Optional.empty();
            }
            body.append(rest, from, from + size);
            at = from + size + 2;
        }
    }

    /** Parses a length. The result is negative if the length is invalid or exceeds the size limit. */
    private static int number(String digits, int radix) {
        try {
            int value = digits.length() > 6 ? -1 : Integer.parseInt(digits, radix);
            return value > BYTES_MAX ? -1 : value;
        } catch (NumberFormatException invalid) {
            return -1;
        }
    }
}
