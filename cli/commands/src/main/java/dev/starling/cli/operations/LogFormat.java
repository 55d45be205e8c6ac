package dev.starling.cli.operations;

import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.JsonWriter;
import dev.starling.cli.frame.TerminalText;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The form of a log record. In both forms a record is exactly one line, whatever text it quotes. */
public enum LogFormat {
    TEXT,
    JSON;

    /** Loaded with the first record, so that a seed without a log does not load the date classes. */
    private static final class Timestamps {
        static final DateTimeFormatter RFC_3339 = DateTimeFormatter.ofPattern(
                        "uuuu-MM-dd'T'HH:mm:ss.SSS'Z'", Locale.ROOT)
                .withZone(ZoneOffset.UTC);
    }

    /** @param fields names and values in turn */
    String line(Instant time, LogLevel level, String logger, String message, List<String> fields) {
        String timestamp = Timestamps.RFC_3339.format(time);
        if (this == JSON) {
            Map<String, String> named = new LinkedHashMap<>();
            for (int i = 0; i < fields.size(); i += 2) {
                named.put(fields.get(i), fields.get(i + 1));
            }
            return JsonWriter.line(new Entry(timestamp, level.toString(), logger, message, named));
        }
        StringBuilder line = new StringBuilder(timestamp + " " + level.name() + " " + logger + ": " + message);
        for (int i = 0; i < fields.size(); i += 2) {
            line.append(' ').append(fields.get(i)).append('=').append(quoted(fields.get(i + 1)));
        }
        return TerminalText.inline(line.toString());
    }

    private static String quoted(String value) {
        return !value.isEmpty() && value.chars().noneMatch(c -> c <= ' ' || c == '"' || c == '=' || c == '\\')
                ? value
                : '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }

    record Entry(
            String time,
            String level,
            String logger,
            String message,
            @Inline Map<String, String> fields) {}
}
