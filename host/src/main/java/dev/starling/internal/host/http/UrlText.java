package dev.starling.internal.host.http;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Normalises malformed URLs from users and torrent files, and redacts their passwords. */
public final class UrlText {
    /** The scheme with its slashes, the user information up to the last at sign, the host with its port, and the rest. */
    private static final Pattern PARTS =
            Pattern.compile("(?s)([A-Za-z][A-Za-z0-9+.-]*://)(?:([^/?#]*)@)?([^/?#]*)([^#]*).*");

    private static final Pattern PASSWORD = Pattern.compile("(://[^/?#:]*:)[^/?#]*@");
    private static final Pattern QUERY = Pattern.compile("(://[^\\s\"?]*\\?)[^\\s\"]+");
    private static final String SAFE_PUNCTUATION = "-._~!$&'()*+,;=:/?";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private UrlText() {}

    /**
     * Percent-encodes what a URI cannot contain, keeps existing escapes and drops the fragment. {@link URI#getHost} of the result is
     * null for a name with an underscore or with non-ASCII letters.
     *
     * @throws IllegalArgumentException if the text is not an absolute URL; the message has no password
     */
    public static URI toUri(String text) {
        Matcher parts = PARTS.matcher(text.strip());
        if (!parts.matches()) {
            throw invalid(text, "it does not begin with a scheme such as http://");
        }
        String user = parts.group(2) == null ? "" : escape(parts.group(2), "") + "@";
        try {
            return new URI(parts.group(1) + user + escape(parts.group(3), "[]") + escape(parts.group(4), "@"));
        } catch (URISyntaxException e) {
            throw invalid(text, e.getReason());
        }
    }

    /** Returns the exception for a text that is not a URL. */
    public static IllegalArgumentException invalid(String text, String reason) {
        return new IllegalArgumentException("\"" + redact(text) + "\" is not a valid URL: " + reason);
    }

    /** Replaces the password of a URL with asterisks. */
    public static String redact(String text) {
        return PASSWORD.matcher(text).replaceAll("$1***@");
    }

    /** Like {@link #redact}, and also replaces the query and the fragment, which may hold a token. */
    public static String redactQuery(String text) {
        return redact(text).replaceFirst("(?s)([?#]).+", "$1***");
    }

    /** Replaces the query of each URL in a text. */
    public static String redactQueriesIn(String text) {
        return QUERY.matcher(text).replaceAll("$1***");
    }

    private static String escape(String text, String alsoSafe) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        StringBuilder escaped = new StringBuilder();
        for (int i = 0; i < bytes.length; i++) {
            char c = (char) (bytes[i] & 0xff);
            boolean startsEscape = c == '%'
                    && i + 2 < bytes.length
                    && HexFormat.isHexDigit(bytes[i + 1])
                    && HexFormat.isHexDigit(bytes[i + 2]);
            boolean safe = (c < 128 && Character.isLetterOrDigit(c))
                    || SAFE_PUNCTUATION.indexOf(c) >= 0
                    || alsoSafe.indexOf(c) >= 0;
            if (safe || startsEscape) {
                escaped.append(c);
            } else {
                escaped.append('%').append(HEX.toHexDigits(bytes[i]));
            }
        }
        return escaped.toString();
    }
}
