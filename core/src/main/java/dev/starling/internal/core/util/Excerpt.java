package dev.starling.internal.core.util;

/** Quotes rejected input in an error message, whose length must not depend on that of the input. */
public final class Excerpt {
    private static final int CHARACTERS_MAX = 80;

    private Excerpt() {}

    /** Returns the text in quotation marks. A long text is truncated, and followed by its length. */
    public static String quote(String text) {
        if (text.length() <= CHARACTERS_MAX) {
            return '"' + text + '"';
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(CHARACTERS_MAX - 1));
        return '"' + text.substring(0, CHARACTERS_MAX - (splitsPair ? 1 : 0)) + "…\" (" + text.length()
                + " characters)";
    }
}
