package dev.starling.testbed.trace;

import static dev.starling.internal.core.util.Statistics.quantile;

import dev.starling.core.SpanRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** An in-memory store of recent traces, which evicts the oldest trace when it is full. */
public final class TraceStore implements SpanSink {
    /** The approximate size of a span without its strings. */
    private static final int SPAN_BYTES = 240;

    private static final int ENTRY_BYTES = 96;

    /**
     * The statistics of a store.
     *
     * @param dropped the number of spans that were evicted or did not fit
     * @param peersInLargestTrace the highest number of peers in one trace
     * @param hopsP50Ms the median duration of a hop between peers, or NaN if there are no hops
     */
    public record Statistics(
            int traces, int spans, long bytes, long dropped, int peersInLargestTrace, double hopsP50Ms) {}

    /**
     * A search query.
     *
     * @param text a text to find in a span's name, peer, attributes or trace ID; empty matches all
     * @param peer a peer that must be involved; empty matches all
     * @param longerThanNs the minimum time from the first start to the last end
     * @param limit the maximum number of results
     */
    public record Query(String text, String peer, long longerThanNs, int limit) {
        /** Returns a query for the newest traces. */
        public static Query newest(int limit) {
            return new Query("", "", 0, limit);
        }

        boolean matches(Trace trace) {
            Trace.Summary summary = trace.summary();
            return summary.endNs() - summary.startNs() >= longerThanNs
                    && (peer.isEmpty() || trace.peers().contains(peer))
                    && (text.isEmpty()
                            || trace.traceId().startsWith(text.toLowerCase(Locale.ROOT))
                            || trace.spans().stream().anyMatch(this::mentions));
        }

        private boolean mentions(SpanRecord span) {
            Predicate<String> contains = each -> each.toLowerCase(Locale.ROOT).contains(text.toLowerCase(Locale.ROOT));
            return contains.test(span.name())
                    || contains.test(span.peer())
                    || span.attributes().values().stream().anyMatch(contains);
        }
    }

    private final int spansMax;
    private final long bytesMax;
    /** The spans by trace ID, in the order of each trace's first span. */
    private final LinkedHashMap<String, List<SpanRecord>> traces = new LinkedHashMap<>();

    private int spans;
    private long bytes;
    private long dropped;

    /**
     * Creates an empty store.
     *
     * @param spansMax the maximum number of spans
     * @param bytesMax the approximate memory limit
     */
    public TraceStore(int spansMax, long bytesMax) {
        if (spansMax < 1 || bytesMax < 1) {
            throw new IllegalArgumentException(
                    "a trace store's limits must be positive, not " + spansMax + " spans and " + bytesMax + " bytes");
        }
        this.spansMax = spansMax;
        this.bytesMax = bytesMax;
    }

    @Override
    public synchronized void accept(SpanRecord span) {
        String id = span.context().traceId();
        long size = bytes(span);
        while (spans + 1 > spansMax || bytes + size > bytesMax) {
            if (!evicts(id)) {
                dropped++;
                return;
            }
        }
        traces.computeIfAbsent(id, key -> new ArrayList<>()).add(span);
        spans++;
        bytes += size;
    }

    /** Evicts the oldest trace. Returns false if the store is empty or the oldest trace is {@code except}. */
    private boolean evicts(String except) {
        if (traces.isEmpty() || traces.firstEntry().getKey().equals(except)) {
            return false;
        }
        List<SpanRecord> of = traces.pollFirstEntry().getValue();
        spans -= of.size();
        dropped += of.size();
        bytes -= of.stream().mapToLong(TraceStore::bytes).sum();
        return true;
    }

    private static long bytes(SpanRecord span) {
        long bytes = SPAN_BYTES + 2L * (span.peer().length() + span.name().length());
        for (Map.Entry<String, String> each : span.attributes().entrySet()) {
            bytes +=
                    ENTRY_BYTES + 2L * (each.getKey().length() + each.getValue().length());
        }
        for (SpanRecord.Event each : span.events()) {
            bytes += ENTRY_BYTES + 2L * (each.name().length() + each.detail().length());
        }
        return bytes;
    }

    private synchronized List<Trace> all() {
        List<Trace> all = new ArrayList<>();
        traces.forEach((id, of) -> all.add(new Trace(id, of)));
        return all.reversed();
    }

    /** Returns the matching traces, newest first. */
    public List<Trace.Summary> search(Query query) {
        return all().stream()
                .filter(query::matches)
                .limit(query.limit())
                .map(Trace::summary)
                .toList();
    }

    /**
     * Returns one trace.
     *
     * @param traceId 32 hexadecimal digits
     */
    public synchronized Optional<Trace> trace(String traceId) {
        List<SpanRecord> of = traces.get(traceId);
        return of == null ? Optional.empty() : Optional.of(new Trace(traceId, of));
    }

    /** Computes the statistics, which visits all spans. */
    public Statistics statistics() {
        List<Trace> all = all();
        LongStream.Builder hops = LongStream.builder();
        all.forEach(trace -> trace.hops(hops));
        long[] sorted = hops.build().sorted().toArray();
        int peers = all.stream().mapToInt(trace -> trace.peers().size()).max().orElse(0);
        synchronized (this) {
            double median = quantile(sorted, 0.5) / 1e6;
            return new Statistics(all.size(), spans, bytes, dropped, peers, median);
        }
    }
}
