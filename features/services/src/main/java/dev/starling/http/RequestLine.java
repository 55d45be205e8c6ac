package dev.starling.http;

import dev.starling.internal.host.http.UrlText;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The first line of a request (RFC 9112, section 3).
 *
 * @param uri the target as an absolute URI, whose authority means nothing
 * @param version such as {@code HTTP/1.1}
 */
record RequestLine(String method, URI uri, String version) {
    private static final Pattern LINE = Pattern.compile("(" + Fields.TOKEN + ") ([^ \t]+) (HTTP/1\\.[0-9])");
    private static final Pattern SLASHES = Pattern.compile("//+");
    private static final Pattern ABSOLUTE = Pattern.compile("(?i)^https?://[^/?]*/?");

    /** @throws dev.starling.peer.PeerException with {@code PROTOCOL} if the line is malformed */
    static RequestLine parse(String line) {
        Matcher parts = LINE.matcher(line);
        if (!parts.matches()) {
            throw MessageReader.malformed(Fields.quote(line) + " is not an HTTP/1 request line");
        }
        String raw = new String(parts.group(2).getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
        String target = ABSOLUTE.matcher(raw).replaceFirst("/");
        if (!target.startsWith("/")) {
            throw MessageReader.malformed("its target " + Fields.quote(raw) + " does not begin with a slash");
        }
        URI uri = UrlText.toUri("http://peer" + target);
        if (!isPlain(uri.getPath())) {
            throw MessageReader.malformed("its path has a dot segment or a control character");
        }
        return new RequestLine(parts.group(1), uri, parts.group(3));
    }

    /** Returns whether a decoded path cannot lead out of the prefix that it begins with. */
    static boolean isPlain(String path) {
        for (String segment : path.split("[/\\\\]", -1)) {
            if (segment.equals(".") || segment.equals("..")) {
                return false;
            }
        }
        return path.chars().noneMatch(Character::isISOControl);
    }

    /**
     * Returns the decoded path with repeated slashes merged. File systems merge them too, so {@code //admin} would
     * otherwise bypass the route {@code /admin}, and {@code /files//etc} would give a handler an absolute path.
     */
    String path() {
        return SLASHES.matcher(uri.getPath()).replaceAll("/");
    }

    boolean isHttp10() {
        return version.equals("HTTP/1.0");
    }
}
