package dev.starling.testbed;

import dev.starling.core.Bytes;
import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.peer.World;
import dev.starling.testbed.trace.SpanSink;
import dev.starling.testbed.trace.TraceStore;
import dev.starling.testbed.trace.Tracer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The traces that a job's peers record, timed by the world's clock: the wall clock, or virtual time from 1 January
 * 2026.
 */
public final class JobTraces implements AutoCloseable {
    private static final int SPANS_MAX = 200_000;
    private static final long BYTES_MAX = 256L << 20;
    private static final Instant VIRTUAL_BEGINNING = Instant.parse("2026-01-01T00:00:00Z");

    private final TraceStore store = new TraceStore(SPANS_MAX, BYTES_MAX);
    private final RunTracing tracer;
    private final List<SpanSink> others;
    private final long beginningNs;
    private final long idSeed;

    private JobTraces(World world, long seed, double rate, List<? extends SpanSink> others) {
        this.others = List.copyOf(others);
        Instant now = world.isSimulated() ? VIRTUAL_BEGINNING : Instant.now();
        beginningNs = TimeUnit.SECONDS.toNanos(now.getEpochSecond())
                + now.getNano()
                - world.elapsed().toNanos();
        // A collector would merge the traces of two runs that have the same IDs.
        idSeed = world.isSimulated() ? seed : seed ^ beginningNs;
        List<SpanSink> sinks = new ArrayList<>(others);
        sinks.addFirst(store);
        tracer = new RunTracing(
                new Tracer(() -> beginningNs + world.elapsed().toNanos(), new SplittableRandom(idSeed), rate, sinks));
    }

    /**
     * Creates an in-memory store of all traces or a sample of them.
     *
     * @param seed the seed for trace and span IDs, which repeat only in the simulator
     * @param rate the fraction of traces that are recorded, from 0 to 1
     * @param others further sinks that receive the spans, and are closed with this object
     */
    public static JobTraces of(World world, long seed, double rate, List<? extends SpanSink> others) {
        return new JobTraces(world, seed, rate, others);
    }

    /** Returns the calendar time at which the world started, in nanoseconds since 1970. */
    public long beginningNs() {
        return beginningNs;
    }

    /** Returns the store of recent traces. */
    public TraceStore store() {
        return store;
    }

    RunTracing tracer() {
        return tracer;
    }

    /**
     * Records an instantaneous span whose IDs are derived from names that all participants know.
     *
     * @param trace the name of the trace
     * @param span the name of the span within the trace
     * @param parent the name of the parent span, or empty for a root span
     */
    void moment(
            String trace,
            String span,
            String parent,
            String peer,
            String name,
            SpanRecord.Kind kind,
            Map<String, String> attributes) {
        TraceContext context = context(trace, span);
        if (tracer.samples(context)) {
            long parentId = parent.isEmpty() ? 0 : id(trace, parent);
            long nowNs = tracer.nowNs();
            tracer.recordMoment(SpanRecord.of(context, parentId, peer, name, kind, nowNs, nowNs, attributes));
        }
    }

    /**
     * Begins a root span with IDs like those of {@link #moment}, and returns the action that ends it.
     *
     * @param error asked when the span ends; it gives a reason if the operation has failed
     */
    Runnable begin(String trace, String peer, String name, SpanRecord.Kind kind, Supplier<Optional<String>> error) {
        TraceContext context = context(trace, name);
        if (!tracer.samples(context)) {
            return () -> {};
        }
        long startNs = tracer.nowNs();
        return tracer.begin(attributes -> {
            SortedMap<String, String> all = new TreeMap<>(attributes);
            Optional<String> reason = error.get();
            reason.ifPresent(text -> all.put("error", text));
            return new SpanRecord(
                    context, 0, peer, name, kind, startNs, tracer.nowNs(), all, List.of(), reason.isPresent());
        });
    }

    private TraceContext context(String trace, String span) {
        return TraceContext.ofTrace(hash(trace), id(trace, span), true);
    }

    private long id(String trace, String span) {
        return TraceContext.spanId(hash(trace + " " + span));
    }

    private Bytes hash(String text) {
        return Bytes.wrap(Hashes.sha256(Bytes.utf8(idSeed + " " + text).backingArray()));
    }

    /** Ends the run, flushes its spans, and returns a message for each sink that lost spans. */
    public List<String> finish() {
        close();
        return others.stream()
                .filter(sink -> sink.dropped() > 0)
                .map(sink -> sink.dropped() + " spans were lost: " + sink.problem())
                .toList();
    }

    /** Ends the spans that are still open, with the attribute {@code unfinished}, and flushes all spans. */
    @Override
    public void close() {
        tracer.close();
    }
}
