package dev.starling.internal.core.util;

/** The parser of the TCP and UDP ports that users write. */
public final class Ports {
    public static final int MAX = 65_535;

    private Ports() {}

    /** Returns whether a text is a port from 0 to 65535. Signs, ranges and the digits of other scripts are not accepted. */
    public static boolean isPort(String text) {
        return !text.isEmpty()
                && text.length() <= 5
                && text.chars().allMatch(digit -> digit >= '0' && digit <= '9')
                && Integer.parseInt(text) <= MAX;
    }

    /** Parses a port to listen at, where 0 means any free one, or throws {@link IllegalArgumentException}. */
    public static int parse(String text) {
        return parse(text, 0);
    }

    /** Parses a port to connect to, which cannot be 0, or throws {@link IllegalArgumentException}. */
    public static int parseRemote(String text) {
        return parse(text, 1);
    }

    private static int parse(String text, int min) {
        if (!isPort(text) || Integer.parseInt(text) < min) {
            throw new IllegalArgumentException(Excerpt.quote(text) + " is not a port from " + min + " to " + MAX);
        }
        return Integer.parseInt(text);
    }
}
