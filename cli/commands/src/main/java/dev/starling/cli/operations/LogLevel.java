package dev.starling.cli.operations;

import java.util.Locale;

/** The severity of a log record, from the most to the least severe. */
public enum LogLevel {
    ERROR,
    WARN,
    INFO,
    DEBUG;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
