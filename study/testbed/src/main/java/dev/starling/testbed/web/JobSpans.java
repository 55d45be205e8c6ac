package dev.starling.testbed.web;

import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import dev.starling.testbed.trace.TraceStore;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Converts the traces that a job's peers have recorded for the web UI. */
public final class JobSpans implements TraceSource {
    private static final String PING = "PING";

    private final TraceStore store;
    private final long beginningNs;

    /**
     * Creates the source for a store.
     *
     * @param beginningNs the calendar time at which the world started, in nanoseconds since 1970 like the spans' times
     */
    public JobSpans(TraceStore store, long beginningNs) {
        this.store = store;
        this.beginningNs = beginningNs;
    }

    @Override
    public List<Trace> traces(String search, int most) {
        String wanted = search.toUpperCase(Locale.ROOT);
        if (!wanted.startsWith(PING + " ")) {
            return stored(search, most);
        }
        // The store knows the names of spans, but not the titles of pings.
        return stored(PING, Integer.MAX_VALUE).stream()
                .filter(trace -> title(trace).toUpperCase(Locale.ROOT).startsWith(wanted))
                .limit(most)
                .toList();
    }

    @Override
    public String title(Trace trace) {
        List<Span> spans = trace.name().equals(PING) ? spans(trace.id()).orElse(List.of()) : List.of();
        String target = peerOf(spans, "PONG").map(peer -> " → " + peer).orElse(", no PONG");
        return peerOf(spans, PING).map(peer -> PING + " " + peer + target).orElse(trace.name());
    }

    private static Optional<Integer> peerOf(List<Span> spans, String name) {
        return spans.stream()
                .filter(span -> span.name().equals(name))
                .map(Span::peer)
                .findFirst();
    }

    private List<Trace> stored(String search, int most) {
        return store.search(new TraceStore.Query(search, "", 0, most)).stream()
                .map(each -> new Trace(
                        each.traceId(),
                        each.name(),
                        each.startNs() - beginningNs,
                        each.endNs() - each.startNs(),
                        each.spans(),
                        each.peers()))
                .toList();
    }

    @Override
    public Optional<List<Span>> spans(String id) {
        return store.trace(id)
                .map(trace -> trace.spans().stream().map(this::span).toList());
    }

    private Span span(SpanRecord span) {
        Map<String, String> attributes = new LinkedHashMap<>(span.attributes());
        span.events().forEach(event -> attributes.put(event.name(), event.detail()));
        return new Span(
                TraceContext.hex(span.context().spanId()),
                span.parentSpanId() == 0 ? "" : TraceContext.hex(span.parentSpanId()),
                span.name(),
                JobSnapshots.number(span.peer()),
                span.startNs() - beginningNs,
                span.endNs() - span.startNs(),
                span.failed(),
                attributes);
    }
}
