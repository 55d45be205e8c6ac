package dev.starling.internal.core.text;

import java.util.regex.Pattern;

/** Cleans codes, addresses, links and IDs that a person has copied from a message, a web page or a terminal. */
final class PastedText {
    /** Soft hyphens, zero-width spaces, byte-order marks and marks of the writing direction. */
    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");

    private static final String OPENING = "\"'`<(*\u201c\u201d\u201e\u2018\u2019\u201a\u00ab\u00bb\u2039\u203a";
    private static final String CLOSING = "\"'`>)*\u201c\u201d\u2018\u2019\u00ab\u00bb\u2039\u203a";
    private static final String END_OF_CLAUSE = ".,;!\u3002";

    private PastedText() {}

    static String clean(String text) {
        StringBuilder joined = new StringBuilder();
        INVISIBLE.matcher(text).replaceAll("").lines().forEach(line -> joined.append(Texts.stripped(line)));
        int from = 0;
        int to = joined.length();
        while (from < to) {
            char first = joined.charAt(from);
            char last = joined.charAt(to - 1);
            if (isBlank(first)) {
                from++;
            } else if (isBlank(last) || END_OF_CLAUSE.indexOf(last) >= 0) {
                to--;
            } else if (to - from > 1 && OPENING.indexOf(first) >= 0 && CLOSING.indexOf(last) >= 0) {
                from++;
                to--;
            } else {
                break;
            }
        }
        return joined.substring(from, to)
                .replace('\u00a0', ' ')
                .replace('\u2010', '-')
                .replace('\u2011', '-');
    }

    private static boolean isBlank(char c) {
        return Character.isWhitespace(c) || Character.isSpaceChar(c);
    }
}
