package dev.starling.cli.frame;

import java.util.List;
import java.util.stream.Collectors;

/**
 * Makes untrusted text safe for a terminal. Characters that could move the cursor, set the title, inject input, or hide
 * or reorder text become visible escapes ({@code \x1b}, {@code \}{@code u202e}). Every external string must pass
 * through this class before it is displayed.
 */
public final class TerminalText {
    private TerminalText() {}

    /** Escapes text for one line: line breaks and tabs become {@code \n}, {@code \r} and {@code \t}. */
    public static String inline(String text) {
        return quote(text, false);
    }

    /** Escapes text, but preserves {@code \n} and tabs. */
    public static String block(String text) {
        return quote(text, true);
    }

    /** Joins lines. Line breaks within them are escaped, so that quoted text cannot forge a line. */
    public static String lines(List<String> lines) {
        return lines.stream().map(TerminalText::inline).collect(Collectors.joining("\n"));
    }

    /** Escapes text for one line, and truncates it with {@code …} to {@code charactersMax} characters. */
    public static String inline(String text, int charactersMax) {
        String safe = inline(text);
        if (safe.codePointCount(0, safe.length()) <= charactersMax) {
            return safe;
        }
        return safe.substring(0, safe.offsetByCodePoints(0, charactersMax - 1)) + "…";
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

    /** Quotes text as one shell word. */
    public static String word(String text) {
        return text.matches("[\\w./][\\w./-]*") ? text : "'" + inline(text).replace("'", "'\\''") + "'";
    }
}
