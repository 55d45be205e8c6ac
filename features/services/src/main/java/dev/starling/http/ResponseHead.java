package dev.starling.http;

import dev.starling.internal.core.headers.Head;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Encodes the head of a response. */
final class ResponseHead {
    static final Head.Header PLAIN_TEXT = new Head.Header("Content-Type", "text/plain; charset=utf-8");

    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private ResponseHead() {}

    /** The reason phrase is empty, because clients must ignore it (RFC 9112, section 4). */
    static byte[] encode(int status, List<Head.Header> fromHandler, Framing framing, long epochMs) {
        List<Head.Header> headers = new ArrayList<>(fromHandler);
        if (!Fields.contains(headers, "Date")) {
            headers.add(new Head.Header("Date", DATE.format(Instant.ofEpochMilli(epochMs))));
        }
        if (!Framing.forbidsBody(status)) {
            framing.header().ifPresent(headers::add);
        }
        headers.add(Fields.CLOSE);
        return Fields.encode("HTTP/1.1 " + status + " ", headers);
    }
}
