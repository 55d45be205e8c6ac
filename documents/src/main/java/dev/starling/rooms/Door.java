package dev.starling.rooms;

import java.util.regex.Pattern;

/** Where browsers reach a peer: {@code http://HOST:PORT}, without a path, so that it is an origin, too. */
final class Door {
    private static final int CHARS_MAX = 128;
    private static final Pattern HERE = Pattern.compile("http://(localhost|127\\.0\\.0\\.1|\\[::1]):");
    private static final Pattern FORM = Pattern.compile("https?://([a-z0-9.-]+|\\[[0-9a-f:.]+])(:[0-9]{1,5})?");

    private Door() {}

    /**
     * Whether a page comes from there. One that was opened on its own machine says so by other names than others know: then the port counts.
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
