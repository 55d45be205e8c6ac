package dev.starling.internal.http.site;

import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** The response of a {@link Site}. */
public sealed interface WebAnswer {
    /**
     * A response with a complete body.
     *
     * @param type the Content-Type, including the character set
     */
    record Content(int status, String type, byte[] body) implements WebAnswer {}

    /**
     * A response of server-sent events, which lasts until either side closes it.
     *
     * @param opened receives the stream before any event is sent
     */
    record Events(Consumer<EventStream> opened) implements WebAnswer {}

    /** Returns a JSON response with status 200. */
    static WebAnswer json(byte[] body) {
        return new Content(200, "application/json; charset=utf-8", body);
    }

    /**
     * Returns an error response with the body {@code {"error":…}}. Quotes and backslashes in the reason become
     * apostrophes.
     */
    static WebAnswer error(int status, String why) {
        String plain = why.replaceAll("[\"\\\\]", "'").replaceAll("\\p{Cntrl}", " ");
        return new Content(
                status,
                "application/json; charset=utf-8",
                ("{\"error\":\"" + plain + "\"}").getBytes(StandardCharsets.UTF_8));
    }
}
