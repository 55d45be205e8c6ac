package dev.starling.cli.frame;

/** Text styles, with or without ANSI colors. Color must never be the only carrier of a meaning. */
public enum TextStyle {
    PLAIN,
    ANSI;

    /** Makes text bold. */
    public String strong(String text) {
        return sgr("1", text);
    }

    /** Dims text. */
    public String faint(String text) {
        return sgr("2", text);
    }

    /** Colors text green, for success. */
    public String good(String text) {
        return sgr("32", text);
    }

    /** Colors text red, for failure. */
    public String bad(String text) {
        return sgr("31", text);
    }

    private String sgr(String code, String text) {
        return this == PLAIN ? text : "\u001b[" + code + "m" + text + "\u001b[0m";
    }
}
