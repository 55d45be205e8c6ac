package dev.starling.cli.status;

import dev.starling.cli.frame.Shell;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Breaks lines at spaces so that they fit a terminal. A path or an address stays whole, so that it can be copied. */
public final class LineWrap {
    private static final int COLUMNS_DEFAULT = 80;
    private static final String INDENT = "    ";
    private static final Pattern WORD = Pattern.compile(" *[^ ]+");
    private static final Pattern COLOR = Pattern.compile("\\e\\[[0-9;]*m");

    private LineWrap() {}

    /** Returns the text unchanged unless stdout is a terminal, so that a script finds each item on one line. */
    public static String fit(String text, Shell shell) {
        String variable = shell.variable("COLUMNS");
        int columns = variable.matches("[1-9][0-9]{1,3}") ? Integer.parseInt(variable) : COLUMNS_DEFAULT;
        return shell.outIsTerminal()
                ? text.lines().map(line -> wrap(line, columns)).collect(Collectors.joining("\n"))
                : text;
    }

    private static String wrap(String line, int columns) {
        StringBuilder out = new StringBuilder();
        int used = 0;
        for (Matcher words = WORD.matcher(line); words.find(); ) {
            String word = words.group();
            if (used > 0 && used + width(word) > columns) {
                out.append('\n');
                word = INDENT + word.stripLeading();
                used = 0;
            }
            out.append(word);
            used += width(word);
        }
        return out.toString();
    }

    private static int width(String text) {
        return COLOR.matcher(text).replaceAll("").length();
    }
}
