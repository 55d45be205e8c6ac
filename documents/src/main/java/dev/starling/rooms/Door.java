package dev.starling.rooms;

import java.util.regex.Pattern;

/**
 * Validates and compares the URLs of peers' web servers. Such a URL has the form {@code http://HOST:PORT}, so it is
 * also an origin.
 */
final class Door {
    private static final int CHARS_MAX = 128;
    private static final Pattern HERE = Pattern.compile("http://(localhost|127\\.0\\.0\\.1|\\[::1]):");
    private static final Pattern FORM = Pattern.compile("https?://([a-z0-9.-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

    private Door() {}

    /**
     * Returns whether an origin belongs to a URL. A page that was opened on the peer's own machine has a loopback
     * origin, so only its port is compared.
     */
    static boolean isFrom(String door, String origin) {
        return door.equals(origin)
                || (HERE.matcher(origin).lookingAt() && port(door).equals(port(origin)));
    }

    private static String port(String door) {
        return door.substring(door.lastIndexOf(':') + 1);
    }

    static boolean isOne(String text) {
        return text.length() <= CHARS_MAX && FORM.matcher(text).matches();
    }
}
