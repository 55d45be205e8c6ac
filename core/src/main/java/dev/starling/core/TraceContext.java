package dev.starling.core;

import java.util.HexFormat;
import java.util.Optional;

/**
 * A position in a trace, as defined by W3C Trace Context, version 00 (https://www.w3.org/TR/trace-context/).
 *
 * @param traceHigh the first eight bytes of the trace id
 * @param traceLow the last eight bytes of the trace id; the two halves are never both zero
 * @param spanId the span id, which is 0 only for a trace that has no span yet
 * @param sampled whether the trace is recorded
 */
public record TraceContext(long traceHigh, long traceLow, long spanId, boolean sampled) {
    private static final HexFormat HEX = HexFormat.of();
    private static final int LENGTH = 55;

    /** Returns a context whose trace id is the first 16 bytes of a hash, such as a packet id. */
    public static TraceContext ofTrace(Bytes hash, long spanId, boolean sampled) {
        long high = number(hash, 0);
        long low = number(hash, 8);
        return new TraceContext(high, (high | low) == 0 ? 1 : low, spanId, sampled);
    }

    /** Derives a non-zero span id from the first eight bytes of a hash. */
    public static long spanId(Bytes hash) {
        long id = number(hash, 0);
        return id == 0 ? 1 : id;
    }

    private static long number(Bytes bytes, int from) {
        long value = 0;
        for (int i = from; i < from + 8; i++) {
            value = value << 8 | (bytes.at(i) & 0xff);
        }
        return value;
    }

    /** Returns the context of another span in the same trace. */
    public TraceContext span(long id) {
        return new TraceContext(traceHigh, traceLow, id, sampled);
    }

    /** Returns the trace id as 32 hexadecimal digits. */
    public String traceId() {
        return HEX.toHexDigits(traceHigh) + HEX.toHexDigits(traceLow);
    }

    /** Formats a span id as 16 hexadecimal digits. */
    public static String hex(long spanId) {
        return HEX.toHexDigits(spanId);
    }

    /** Returns the {@code traceparent} header value, {@code 00-TRACE-SPAN-FLAGS} (§3.2). */
    public String traceparent() {
        return "00-" + traceId() + "-" + hex(spanId) + (sampled ? "-01" : "-00");
    }

    /**
     * Parses a {@code traceparent} header value, and returns empty if it is invalid. Following §3.2.2, versions above
     * 00 may have additional fields, version ff is invalid, and all-zero ids are invalid.
     */
    public static Optional<TraceContext> parse(String text) {
        boolean wellFormed = text.length() >= LENGTH
                && text.substring(0, LENGTH).matches("[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}")
                && !text.startsWith("ff");
        if (!wellFormed || (text.length() > LENGTH && (text.startsWith("00") || text.charAt(LENGTH) != '-'))) {
            return Optional.empty();
        }
        TraceContext context = new TraceContext(
                HexFormat.fromHexDigitsToLong(text, 3, 19),
                HexFormat.fromHexDigitsToLong(text, 19, 35),
                HexFormat.fromHexDigitsToLong(text, 36, 52),
                (HexFormat.fromHexDigits(text, 53, 55) & 1) == 1);
        boolean zero = context.spanId() == 0 || (context.traceHigh() | context.traceLow()) == 0;
        return zero ? Optional.empty() : Optional.of(context);
    }
}
