package dev.starling.cli.frame;

import java.util.Locale;

/** The values of {@code --color}. */
public enum ColorMode {
    /** Uses color on a capable terminal, unless {@code NO_COLOR} is set (no-color.org). */
    AUTO,
    ALWAYS,
    NEVER;

    /** Returns whether to color the output to a stream of {@code shell}. */
    public boolean on(Shell shell, boolean isTerminal) {
        return switch (this) {
            case ALWAYS -> true;
            case NEVER -> false;
            case AUTO ->
                isTerminal
                        && shell.variable("NO_COLOR").isEmpty()
                        && !shell.variable("TERM").equals("dumb");
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
