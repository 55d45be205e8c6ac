package dev.starling.internal.core.http;

import java.util.regex.Pattern;

/**
 * The first line of a request (RFC 9112 §3).
 *
 * @param target the path and the query, not decoded; it begins with a slash
 * @param version such as {@code HTTP/1.1}
 */
public record RequestLine(String method, String target, String version) {
    /** A server must accept the absolute form that is meant for proxies (§3.2.2). */
    private static final Pattern ORIGIN = Pattern.compile("(?i)^https?://[^/?]*/?");

    private static final Pattern VERSION = Pattern.compile("HTTP/1\\.[0-9]");

    public static RequestLine parse(String line) throws HttpException {
        String[] parts = line.split(" ", -1);
        if (parts.length != 3
                || !Head.isToken(parts[0])
                || line.indexOf('\t') >= 0
                || !(parts[2].equals("HTTP/1.1") || VERSION.matcher(parts[2]).matches())) {
            throw HttpException.malformed(Head.quote(line) + " is not an HTTP/1 request line");
        }
        String target =
                parts[1].startsWith("/") ? parts[1] : ORIGIN.matcher(parts[1]).replaceFirst("/");
        if (!target.startsWith("/")) {
            throw HttpException.malformed("its target " + Head.quote(target) + " does not begin with a slash");
        }
        return new RequestLine(parts[0], target, parts[2]);
    }

    public boolean isHttp10() {
        return version.equals("HTTP/1.0");
    }
}
