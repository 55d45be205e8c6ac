package dev.starling.internal.host.peer;

import dev.starling.core.Span;
import dev.starling.core.SpanRecord;
import dev.starling.core.SpanRecord.Kind;
import dev.starling.core.TraceContext;
import dev.starling.core.Tracing;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An open trace span. Spans that start within it on the same thread become its children, and so do the spans of remote
 * handlers for streams that are opened within it. A stream handler runs within the span of its stream.
 *
 * <p>This class is thread-safe. Its methods block only if the code that they run does.
 */
public final class Traced implements Span {
    private static final ThreadLocal<@Nullable TraceContext> CURRENT = new ThreadLocal<>();
    private static final int EVENTS_MAX = 64;

    /**
     * Code that runs within a span.
     *
     * @param <T> the type of its result
     * @param <X> the type of the exception that it may throw
     */
    @FunctionalInterface
    public interface Operation<T, X extends Throwable> {
        /** Runs the code on the calling thread. */
        T call() throws X;
    }

    private final Tracing tracing;
    private final TraceContext context;
    private final long parentSpanId;
    private final String peer;
    private final String name;
    private final Kind kind;
    private final long startNs;
    private final Map<String, String> attributes = new TreeMap<>();
    private final List<SpanRecord.Event> events = new ArrayList<>();
    private boolean failed;
    private boolean ended;

    private Traced(Tracing tracing, TraceContext parent, String peer, String name, Kind kind) {
        this.tracing = tracing;
        context = parent.sampled() ? parent.span(tracing.newSpanId()) : parent;
        parentSpanId = parent.spanId();
        this.peer = peer;
        this.name = name;
        this.kind = kind;
        startNs = parent.sampled() ? tracing.nowNs() : 0;
    }

    /** Returns the context of the calling thread's current span, or null if it has no span. */
    public static @Nullable TraceContext current() {
        return CURRENT.get();
    }

    /**
     * Starts a child of the calling thread's current span, or the root span of a new trace if there is no current span.
     * The caller must end it with {@link #end} or {@link #within(Operation)}.
     *
     * @param peer the label of the peer that performs the operation
     */
    public static Traced begin(Tracing tracing, String peer, String name, Kind kind) {
        TraceContext parent = current();
        return begin(tracing, parent == null ? tracing.newTrace() : parent, peer, name, kind);
    }

    /**
     * Starts a child of the span {@code parent}. The caller must end it with {@link #end} or
     * {@link #within(Operation)}.
     *
     * @param peer the label of the peer that performs the operation
     */
    public static Traced begin(Tracing tracing, TraceContext parent, String peer, String name, Kind kind) {
        Traced span = new Traced(tracing, parent, peer, name, kind);
        span.register();
        return span;
    }

    private synchronized void register() {
        if (recording()) {
            ended = !tracing.spanBegan(
                    this, () -> attribute(Tracing.UNFINISHED, "true").end());
        }
    }

    /**
     * Runs {@code body} on the calling thread within a new span, and ends the span afterwards. If tracing is off, it
     * only runs {@code body}.
     */
    public static <T> T call(Tracing tracing, String peer, String name, Kind kind, Function<Span, T> body) {
        if (!tracing.on()) {
            return body.apply(Span.NONE);
        }
        Traced span = begin(tracing, peer, name, kind);
        return span.within(() -> body.apply(span));
    }

    /**
     * Runs {@code body} on the calling thread within this span, and then ends the span. A runtime exception marks the
     * span as failed and is rethrown.
     */
    public <T> T within(Operation<? extends T, RuntimeException> body) {
        try {
            return in(body);
        } catch (RuntimeException e) {
            fail(String.valueOf(e.getMessage()));
            throw e;
        } finally {
            end();
        }
    }

    /** Runs {@code body} on the calling thread within this span, and leaves the span open. */
    public <T, X extends Throwable> T in(Operation<? extends T, X> body) throws X {
        TraceContext outer = CURRENT.get();
        CURRENT.set(context);
        try {
            return body.call();
        } finally {
            CURRENT.set(outer);
        }
    }

    /** Returns the context of this span, which can be the parent of spans on other threads or peers. */
    public TraceContext context() {
        return context;
    }

    @Override
    public boolean recording() {
        return context.sampled();
    }

    @Override
    public synchronized void event(String event, String detail) {
        if (recording() && events.size() < EVENTS_MAX) {
            events.add(new SpanRecord.Event(tracing.nowNs(), event, detail));
        }
    }

    /** Sets an attribute, replacing any earlier value for the key, and returns this span. */
    public synchronized Traced attribute(String key, String value) {
        if (recording()) {
            attributes.put(key, value);
        }
        return this;
    }

    /** Marks this span as failed, and stores the reason in its {@code error} attribute. */
    public synchronized void fail(String reason) {
        failed = true;
        attribute("error", reason);
    }

    /** Ends this span and records it if it is sampled. Later calls have no effect. */
    public synchronized void end() {
        if (ended || !recording()) {
            return;
        }
        ended = true;
        try {
            tracing.record(new SpanRecord(
                    context,
                    parentSpanId,
                    peer,
                    name,
                    kind,
                    startNs,
                    tracing.nowNs(),
                    new TreeMap<>(attributes),
                    events,
                    failed));
        } finally {
            tracing.spanEnded(this);
        }
    }
}
