package dev.starling.internal.documents.rooms;

import java.util.regex.Pattern;

/**
 * Validates and compares the URLs of peers' web servers. Such a URL has the form {@code http://HOST:PORT}, so it is
 * also an origin.
 */
final class PeerUrl {
    private static final int CHARS_MAX = 128;
    private static final Pattern LOOPBACK = Pattern.compile("http://(localhost|127\\.0\\.0\\.1|\\[::1]):");
    private static final Pattern FORM = Pattern.compile("https?://([a-z0-9.-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

    private PeerUrl() {}

    /**
     * Returns whether an origin belongs to a URL. A page that was opened on the peer's own machine has a loopback
     * origin, so only its port is compared.
     */
    static boolean matchesOrigin(String url, String origin) {
        return url.equals(origin)
                || (LOOPBACK.matcher(origin).lookingAt() && port(url).equals(port(origin)));
    }

    private static String port(String url) {
        return url.substring(url.lastIndexOf(':') + 1);
    }

    static boolean isValid(String text) {
        return text.length() <= CHARS_MAX && FORM.matcher(text).matches();
    }
}
