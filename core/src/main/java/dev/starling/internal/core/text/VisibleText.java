package dev.starling.internal.core.text;

/** Replaces the characters that could control a terminal, or hide or reorder text, with visible escapes such as {@code \x1b}. */
public final class VisibleText {
    private VisibleText() {}

    /** Escapes text for one line, including its line breaks and tabs. */
    public static String inline(String text) {
        return quote(text, false);
    }

    /** Escapes text, but preserves line feeds and tabs. */
    public static String block(String text) {
        return quote(text, true);
    }

    private static String quote(String text, boolean linesStay) {
        StringBuilder out = null;
        int length = text.length();
        for (int i = 0; i < length; ) {
            int c = text.codePointAt(i);
            int next = i + Character.charCount(c);
            boolean stays = isHarmless(c) || (linesStay && (c == '\n' || c == '\t'));
            if (!stays && out == null) {
                out = new StringBuilder(length + 16).append(text, 0, i);
            }
            if (out != null) {
                if (stays) {
                    out.appendCodePoint(c);
                } else {
                    appendEscape(out, c);
                }
            }
            i = next;
        }
        return out == null ? text : out.toString();
    }

    /** Returns whether a terminal only draws this code point, without any side effect. */
    public static boolean isHarmless(int c) {
        if (c < 0x80) {
            return c >= 0x20 && c != 0x7f;
        }
        return switch (Character.getType(c)) {
            // C1 controls: a terminal may interpret U+009B as ESC [.
            case Character.CONTROL -> false;
            // Bidirectional overrides and isolates, invisible operators, tags. Joiners stay: scripts and emoji need
            // them.
            case Character.FORMAT -> c == 0x200c || c == 0x200d;
            // Some readers treat U+2028 and U+2029 as line breaks, and a lone surrogate is not a character.
            case Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR, Character.SURROGATE -> false;
            default -> true;
        };
    }

    private static void appendEscape(StringBuilder out, int c) {
        switch (c) {
            case '\n' -> out.append("\\n");
            case '\r' -> out.append("\\r");
            case '\t' -> out.append("\\t");
            default -> {
                String digits = Integer.toHexString(c);
                if (c <= 0xff) {
                    out.append("\\x").append("0".repeat(2 - digits.length())).append(digits);
                } else if (c <= 0xffff) {
                    out.append("\\u").append("0".repeat(4 - digits.length())).append(digits);
                } else {
                    out.append("\\u{").append(digits).append('}');
                }
            }
        }
    }
}
