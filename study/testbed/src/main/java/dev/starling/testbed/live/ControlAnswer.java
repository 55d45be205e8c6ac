package dev.starling.testbed.live;

import java.util.Map;

/**
 * The result of a control command.
 *
 * @param ok whether the command succeeded
 * @param event the event name in JSON output, which is {@code error} on failure
 * @param fields the result's numbers, texts and booleans, in order
 * @param text the result as human-readable text
 */
public record ControlAnswer(boolean ok, String event, Map<String, Object> fields, String text) {
    static ControlAnswer refused(String why) {
        return new ControlAnswer(false, "error", Map.of("reason", why), why);
    }
}
