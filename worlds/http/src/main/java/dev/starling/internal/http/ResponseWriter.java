package dev.starling.internal.http;

import io.netty.handler.codec.http.HttpHeaderValidationUtil;
import io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;

/**
 * Writes one response to a blocking stream. As a stream, it takes a body of unknown length: it makes chunks if the head announced them, and
 * {@link #close} ends the body.
 */
final class ResponseWriter extends OutputStream {
    /** The IMF-fixdate of RFC 9110 §5.6.7. The JDK's RFC_1123_DATE_TIME does not pad the day. */
    private static final DateTimeFormatter DATE = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM yyyy HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    /** Up to this size, copying data next to its framing costs less than a second write. */
    private static final int JOINED_BYTES_MAX = 64 << 10;

    private record Stamp(long epochS, String text) {}

    private static volatile Stamp lastStamp = new Stamp(Long.MIN_VALUE, "");

    private final OutputStream out;
    private boolean chunked;
    private boolean closed;

    ResponseWriter(OutputStream out) {
        this.out = out;
    }

    /**
     * Writes the status line and the headers, and then the given bytes as they are.
     *
     * @throws IllegalArgumentException if a header has a character that HTTP does not allow, such as a line break
     */
    void head(int status, Map<String, String> headers, byte[] body) throws IOException {
        // A server that has a clock must send the date (RFC 9110 §6.6.1).
        StringBuilder head = new StringBuilder(1024)
                .append("HTTP/1.1 ")
                .append(HttpResponseStatus.valueOf(status))
                .append("\r\nDate: ")
                .append(date());
        for (Map.Entry<String, String> header : headers.entrySet()) {
            if (header.getKey().isEmpty()
                    || HttpHeaderValidationUtil.validateToken(header.getKey()) >= 0
                    || HttpHeaderValidationUtil.validateValidHeaderValue(header.getValue()) >= 0) {
                throw new IllegalArgumentException(
                        "the header " + header.getKey() + " has a character that HTTP does not allow");
            }
            head.append("\r\n").append(header.getKey()).append(": ").append(header.getValue());
        }
        chunked = "chunked".equals(headers.get("Transfer-Encoding"));
        write(head.append("\r\n\r\n").toString(), body, 0, body.length, "");
    }

    private static String date() {
        long epochS = System.currentTimeMillis() / 1000;
        Stamp stamp = lastStamp;
        if (stamp.epochS() != epochS) {
            stamp = new Stamp(epochS, DATE.format(Instant.ofEpochSecond(epochS)));
            lastStamp = stamp;
        }
        return stamp.text();
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (closed) {
            throw new IOException("the body is complete");
        } else if (!chunked) {
            out.write(bytes, offset, length);
        } else if (length > 0) {
            write(Integer.toHexString(length) + "\r\n", bytes, offset, length, "\r\n");
        }
    }

    private void write(String prefix, byte[] bytes, int offset, int length, String suffix) throws IOException {
        byte[] before = prefix.getBytes(StandardCharsets.ISO_8859_1);
        byte[] after = suffix.getBytes(StandardCharsets.ISO_8859_1);
        if (length > JOINED_BYTES_MAX) {
            out.write(before);
            out.write(bytes, offset, length);
            out.write(after);
        } else {
            byte[] joined = Arrays.copyOf(before, before.length + length + after.length);
            System.arraycopy(bytes, offset, joined, before.length, length);
            System.arraycopy(after, 0, joined, before.length + length, after.length);
            out.write(joined);
        }
    }

    @Override
    public void close() throws IOException {
        if (!closed) {
            closed = true;
            if (chunked) {
                out.write("0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            }
        }
    }
}
