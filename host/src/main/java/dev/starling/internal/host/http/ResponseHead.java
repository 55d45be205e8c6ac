package dev.starling.internal.host.http;

import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.text.VisibleText;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;

/** Encodes the head of a response, and the whole response to a rejected request. */
public final class ResponseHead {
    public static final Head.Header PLAIN_TEXT = new Head.Header("Content-Type", "text/plain; charset=utf-8");

    private static final String[] DAYS = "Mon Tue Wed Thu Fri Sat Sun".split(" ", -1);
    private static final String[] MONTHS = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ", -1);
    private static final String RETRY_AFTER_SECONDS = "5";

    private ResponseHead() {}

    /** Encodes a head with these headers, the date (RFC 9110 §6.6.1) and the headers that frame the message. */
    static byte[] encode(int status, List<Head.Header> given, Framing framing, boolean isLast, long epochMs) {
        List<Head.Header> headers = new ArrayList<>(given);
        if (!contains(given, "Date")) {
            headers.add(new Head.Header("Date", date(epochMs)));
        }
        if (!Framing.forbidsBody(status)) {
            framing.header().ifPresent(headers::add);
        }
        if (isLast) {
            // An Upgrade header applies only to this connection (RFC 9110 §7.8).
            headers.add(status == 426 ? new Head.Header("Connection", "Upgrade, close") : Head.Header.CLOSE);
        }
        return new Head("HTTP/1.1 " + status + " " + reasonPhrase(status), headers).encode();
    }

    /** Encodes the last response of a connection, with the reason as plain text unless the method was HEAD. */
    public static byte[] rejection(HttpException why, boolean isHead, long epochMs) {
        byte[] text = (VisibleText.inline(why.reason) + "\n").getBytes(StandardCharsets.UTF_8);
        List<Head.Header> headers =
                new ArrayList<>(List.of(PLAIN_TEXT, new Head.Header("X-Content-Type-Options", "nosniff")));
        if (why.status == 426) {
            // The response must name the required protocol and version (RFC 9110 §15.5.22, RFC 6455 §4.4).
            headers.add(new Head.Header("Upgrade", "websocket"));
            headers.add(new Head.Header("Sec-WebSocket-Version", "13"));
        } else if (why.status == 503) {
            headers.add(new Head.Header("Retry-After", RETRY_AFTER_SECONDS));
        }
        byte[] head = encode(why.status, headers, Framing.ofLength(text.length), /* isLast= */ true, epochMs);
        return isHead
                ? head
                : ByteBuffer.allocate(head.length + text.length)
                        .put(head)
                        .put(text)
                        .array();
    }

    private static boolean contains(List<Head.Header> headers, String name) {
        for (Head.Header header : headers) {
            if (header.name().equalsIgnoreCase(name)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the IMF-fixdate of RFC 9110 §5.6.7. A {@code DateTimeFormatter} would load the JDK's locale data for the names. */
    static String date(long epochMs) {
        LocalDateTime time = LocalDateTime.ofEpochSecond(Math.floorDiv(epochMs, 1000), 0, ZoneOffset.UTC);
        return DAYS[time.getDayOfWeek().getValue() - 1] + ", " + twoDigits(time.getDayOfMonth()) + " "
                + MONTHS[time.getMonthValue() - 1] + " " + time.getYear() + " " + twoDigits(time.getHour()) + ":"
                + twoDigits(time.getMinute()) + ":" + twoDigits(time.getSecond()) + " GMT";
    }

    private static String twoDigits(int value) {
        return value < 10 ? "0" + value : Integer.toString(value);
    }

    /** Returns the phrase for a status that Starling sends. Others get none, which is valid (RFC 9112 §4). */
    private static String reasonPhrase(int status) {
        return switch (status) {
            case 200 -> "OK";
            case 201 -> "Created";
            case 204 -> "No Content";
            case 206 -> "Partial Content";
            case 301 -> "Moved Permanently";
            case 302 -> "Found";
            case 303 -> "See Other";
            case 304 -> "Not Modified";
            case 400 -> "Bad Request";
            case 401 -> "Unauthorized";
            case 403 -> "Forbidden";
            case 404 -> "Not Found";
            case 405 -> "Method Not Allowed";
            case 408 -> "Request Timeout";
            case 411 -> "Length Required";
            case 413 -> "Content Too Large";
            case 414 -> "URI Too Long";
            case 416 -> "Range Not Satisfiable";
            case 426 -> "Upgrade Required";
            case 429 -> "Too Many Requests";
            case 431 -> "Request Header Fields Too Large";
            case 500 -> "Internal Server Error";
            case 501 -> "Not Implemented";
            case 502 -> "Bad Gateway";
            case 503 -> "Service Unavailable";
            case 504 -> "Gateway Timeout";
            default -> "";
        };
    }
}
