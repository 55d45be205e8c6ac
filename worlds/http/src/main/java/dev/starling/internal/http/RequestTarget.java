package dev.starling.internal.http;

import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A request target (RFC 9112 §3.2), decoded exactly once. A server must give the same object to its access check and to its routing;
 * otherwise a percent-encoded path can pass the check and still reach a protected route.
 *
 * @param path the decoded path
 * @param query the first value of each parameter
 */
public record RequestTarget(String path, Map<String, String> query) {
    /** Parses a target. A part with malformed percent-encoding is taken literally. */
    public static RequestTarget parse(String target) {
        int mark = target.indexOf('?');
        Map<String, String> query = new LinkedHashMap<>();
        if (mark >= 0) {
            for (String parameter : target.substring(mark + 1).split("&", -1)) {
                int equals = parameter.indexOf('=');
                if (equals > 0) {
                    query.putIfAbsent(decode(parameter.substring(0, equals)), decode(parameter.substring(equals + 1)));
                }
            }
        }
        String path = mark < 0 ? target : target.substring(0, mark);
        // A plus sign stands for a space only in the query.
        return new RequestTarget(
                path.indexOf('%') < 0 ? path : decode(path.replace("+", "%2B")), Collections.unmodifiableMap(query));
    }

    private static String decode(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException malformed) {
            return text;
        }
    }
}
