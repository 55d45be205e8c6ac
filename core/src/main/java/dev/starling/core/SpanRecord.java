package dev.starling.core;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An immutable record of a finished trace span.
 *
 * @param context the trace id and this span's id
 * @param parentSpanId the id of the parent span, or 0 for a root span
 * @param peer the label of the peer that recorded the span
 * @param name the name of the operation, from a small fixed set
 * @param startNs the start in nanoseconds since 1970 on the world's clock, which {@code endNs} also uses
 * @param failed whether the operation failed
 */
public record SpanRecord(
        TraceContext context,
        long parentSpanId,
        String peer,
        String name,
        Kind kind,
        long startNs,
        long endNs,
        SortedMap<String, String> attributes,
        List<Event> events,
        boolean failed) {
    /** OpenTelemetry's span kinds. */
    public enum Kind {
        /** An operation within one peer. */
        INTERNAL,
        /** The handling of a remote peer's request. */
        SERVER,
        /** A request that waits for a response. */
        CLIENT,
        /** The sending of a message that others consume later. */
        PRODUCER,
        /** The processing of a message that another peer has sent. */
        CONSUMER
    }

    /** An event that occurred during a span. */
    public record Event(long atNs, String name, String detail) {}

    /** Copies the collections. */
    public SpanRecord {
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
        events = List.copyOf(events);
    }

    /** Returns a successful span without events. */
    public static SpanRecord of(
            TraceContext context,
            long parentSpanId,
            String peer,
            String name,
            Kind kind,
            long startNs,
            long endNs,
            Map<String, String> attributes) {
        return new SpanRecord(
                context, parentSpanId, peer, name, kind, startNs, endNs, new TreeMap<>(attributes), List.of(), false);
    }
}
