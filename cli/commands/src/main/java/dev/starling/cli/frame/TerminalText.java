package dev.starling.cli.frame;

import dev.starling.internal.core.text.VisibleText;
import dev.starling.internal.host.platform.Platform;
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
        return VisibleText.inline(text);
    }

    /** Escapes text, but preserves {@code \n} and tabs. */
    public static String block(String text) {
        return VisibleText.block(text);
    }

    /** Joins lines. Line breaks within them are escaped, so that quoted text cannot forge a line. */
    public static String lines(List<String> lines) {
        return lines.stream().map(TerminalText::inline).collect(Collectors.joining("\n"));
    }

    /** Returns whether a terminal only draws this code point, without any side effect. */
    public static boolean isHarmless(int c) {
        return VisibleText.isHarmless(c);
    }

    /** Quotes text as one shell word. */
    public static String word(String text) {
        return Platform.current().quote(inline(text));
    }
}
