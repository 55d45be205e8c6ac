package dev.starling.internal.http.site;

import java.util.Map;

/**
 * A request to a {@link Site}.
 *
 * @param method {@code GET} or {@code POST}; HEAD is passed as GET
 * @param path the decoded path, starting with a slash
 * @param query the first value of each parameter
 * @param body the JSON body of a POST request, or the empty string
 */
public record WebRequest(String method, String path, Map<String, String> query, String body) {
    /** Copies the query. */
    public WebRequest {
        query = Map.copyOf(query);
    }

    /**
     * Returns a numeric parameter, clamped to {@code min} and {@code max}, or {@code otherwise} if it is missing or not
     * a number.
     */
    public long numericParameter(String name, long min, long max, long otherwise) {
        String text = query.getOrDefault(name, "");
        if (!text.matches("-?[0-9]{1,18}")) {
            return otherwise;
        }
        return Math.clamp(Long.parseLong(text), min, max);
    }
}
