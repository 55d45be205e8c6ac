package dev.starling.testbed.run;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The result of a command.
 *
 * @param ok whether the command succeeded
 * @param event the event's name in JSON output, which is {@code error} for a refusal
 * @param fields the result's values, which scenarios check and captions quote
 * @param text the result as a sentence
 * @param details further lines for a terminal, such as the events and tables of a demonstration
 */
public record Answer(boolean ok, String event, Map<String, Object> fields, String text, List<String> details) {
    /** Creates a result without details. */
    public Answer(boolean ok, String event, Map<String, Object> fields, String text) {
        this(ok, event, fields, text, List.of());
    }

    /** Returns the result of a command that has succeeded. */
    public static Answer of(String event, Map<String, Object> fields, String text) {
        return new Answer(true, event, fields, text);
    }

    /** Returns the result of a command that could not be executed. */
    public static Answer refused(String reason) {
        return new Answer(false, "error", Map.of("reason", reason), reason);
    }

    /** Returns a map that keeps the order of its entries, which are given as name, value, name, value. */
    public static Map<String, Object> fieldsOf(Object... namesAndValues) {
        Map<String, Object> fields = new LinkedHashMap<>();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            fields.put(namesAndValues[i].toString(), namesAndValues[i + 1]);
        }
        return fields;
    }
}
