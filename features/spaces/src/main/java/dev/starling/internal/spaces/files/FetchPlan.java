package dev.starling.internal.spaces.files;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.core.util.Nanos;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;

/** Decides which device is asked for which chunk of one file. It performs no I/O and reads no clock. This class is not thread-safe. */
public final class FetchPlan {
    /** After this time, a further source is added, and may be asked for a chunk that is still due from another one. */
    public static final long PATIENCE_NS = 2 * Nanos.SECOND;

    /** Most devices without a session are offline, so their dials overlap. */
    private static final long DIAL_SPACING_NS = Nanos.SECOND / 2;

    /** The limit for the active sources with a session, and separately for those without one. */
    private static final int SOURCES_MAX = 8;

    /** A source's window grows while it responds within this time, so a reader that seeks waits no longer for the earlier requests. */
    private static final long QUEUE_NS = Nanos.SECOND;

    private static final int WINDOW_MIN = 2;
    private static final int WINDOW_MAX = 64;
    private static final Backoff REST = Backoff.exponential(Nanos.SECOND / 2, 16 * Nanos.SECOND);

    /** Why the stream to a source has ended. */
    public enum End {
        /** The source has done nothing wrong. */
        IDLE,
        /** The source is unreachable, refuses, stalls or lacks chunks. */
        FAILED,
        /** The source has sent a wrong chunk, and is not asked again. */
        LIED
    }

    /** The chunks that one reader needs next. */
    public static final class Want {
        private int from;
        private int to;

        private Want() {}
    }

    private record Request(int chunk, long sentNs) {}

    /** A device that is or was asked. It responds in the order of the requests. */
    public static final class Source {
        private final Bytes device;
        private final Deque<Request> pending = new ArrayDeque<>();
        private final BitSet lacking = new BitSet();
        private int window = WINDOW_MIN;
        private boolean active;
        private boolean linked;
        private int failures;
        private long restNs;

        private Source(Bytes device) {
            this.device = device;
        }

        public Bytes device() {
            return device;
        }

        /** Returns the chunk of the next response, or −1 if none is due. */
        public int expected() {
            return pending.isEmpty() ? -1 : pending.getFirst().chunk();
        }

        public boolean lacksChunks() {
            return !lacking.isEmpty();
        }
    }

    private final IntUnaryOperator nextMissing;
    private final List<Want> wants = new ArrayList<>();
    private final Map<Bytes, Source> sources = new HashMap<>();
    /** When each outstanding chunk was last requested. */
    private final Map<Integer, Long> requestedNs = new HashMap<>();

    private long nextSourceNs;
    private long nextDialNs;
    private long deliveries;

    /** @param nextMissing returns the first chunk from a number onwards that this device lacks, which may be beyond the file's end */
    public FetchPlan(IntUnaryOperator nextMissing) {
        this.nextMissing = nextMissing;
    }

    public Want addWant() {
        wants.add(new Want());
        return wants.getLast();
    }

    /** @param to the first chunk that is not wanted */
    public void move(Want want, int from, int to, long nowNs) {
        if (!isWanting()) {
            nextSourceNs = nowNs + PATIENCE_NS;
            nextDialNs = 0;
        }
        want.from = from;
        want.to = to;
        // A short range has a reader that waits, so it precedes the download of the whole file.
        wants.sort(Comparator.comparingInt(each -> each.to - each.from));
    }

    public void remove(Want want) {
        wants.remove(want);
    }

    public boolean hasWants() {
        return !wants.isEmpty();
    }

    private boolean isWanting() {
        return wants.stream().anyMatch(want -> nextMissing.applyAsInt(want.from) < want.to);
    }

    /** Returns the number of chunks that have arrived. */
    public long deliveries() {
        return deliveries;
    }

    /** Returns whether {@link #recruit} may have a result. */
    public boolean needsSource(long nowNs) {
        return (nowNs >= nextSourceNs || sources.values().stream().noneMatch(source -> source.active)) && isWanting();
    }

    /**
     * Returns a source to which the caller must open a stream, if one is due. Both lists are in the order of preference.
     *
     * @param linked the members that are known to be online
     * @param others the members that are tried only while no chunks arrive
     */
    public Optional<Source> recruit(List<Bytes> linked, List<Bytes> others, long nowNs) {
        if (!needsSource(nowNs)) {
            return Optional.empty();
        }
        return start(linked, /* linked= */ true, nowNs)
                .or(() -> nowNs < nextDialNs ? Optional.empty() : start(others, /* linked= */ false, nowNs));
    }

    private Optional<Source> start(List<Bytes> devices, boolean linked, long nowNs) {
        long active = sources.values().stream()
                .filter(source -> source.active && source.linked == linked)
                .count();
        Optional<Source> best = devices.stream()
                .map(device -> sources.computeIfAbsent(device, Source::new))
                .filter(source -> active < SOURCES_MAX && !source.active && source.restNs != Env.NEVER)
                .filter(source -> nowNs >= source.restNs || (linked && !source.linked))
                .min(Comparator.comparingInt(source -> source.failures));
        best.ifPresent(source -> {
            source.active = true;
            source.linked = linked;
            nextSourceNs = nowNs + (linked ? PATIENCE_NS : DIAL_SPACING_NS);
        });
        return best;
    }

    /** Returns the chunks that the caller must now request from a source. */
    public List<Integer> request(Source source, long nowNs) {
        List<Integer> chunks = new ArrayList<>();
        IntPredicate overdue = chunk -> nowNs - requestedNs.getOrDefault(chunk, nowNs) >= PATIENCE_NS
                && source.pending.stream().noneMatch(request -> request.chunk() == chunk);
        for (Want want : wants) {
            take(source, want, chunk -> !requestedNs.containsKey(chunk), chunks, nowNs);
            take(source, want, overdue, chunks, nowNs);
        }
        return chunks;
    }

    private void take(Source source, Want want, IntPredicate suitable, List<Integer> taken, long nowNs) {
        int chunk = nextMissing.applyAsInt(want.from);
        while (chunk < want.to && source.pending.size() < source.window) {
            if (!source.lacking.get(chunk) && suitable.test(chunk)) {
                source.pending.add(new Request(chunk, nowNs));
                requestedNs.put(chunk, nowNs);
                taken.add(chunk);
            }
            chunk = nextMissing.applyAsInt(source.lacking.nextClearBit(chunk + 1));
        }
    }

    /** @param delivered whether the {@linkplain Source#expected expected} chunk is now stored; otherwise the source lacks it */
    public void onResponse(Source source, boolean delivered, long nowNs) {
        Request request = source.pending.remove();
        requestedNs.remove(request.chunk(), request.sentNs());
        source.window =
                Math.clamp(source.window + (nowNs - request.sentNs() < QUEUE_NS ? 1L : -1L), WINDOW_MIN, WINDOW_MAX);
        if (delivered) {
            deliveries++;
            source.failures = 0;
            nextDialNs = nowNs + PATIENCE_NS;
        } else {
            source.lacking.set(request.chunk());
        }
    }

    public void onEnded(Source source, End end, long nowNs) {
        source.pending.forEach(request -> requestedNs.remove(request.chunk(), request.sentNs()));
        source.pending.clear();
        source.lacking.clear();
        source.window = WINDOW_MIN;
        source.active = false;
        if (end != End.IDLE) {
            source.restNs = end == End.LIED ? Env.NEVER : nowNs + REST.delayNs(++source.failures);
            nextSourceNs = nowNs;
        }
    }
}
