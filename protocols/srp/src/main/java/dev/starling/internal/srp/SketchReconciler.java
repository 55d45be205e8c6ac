package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.sketch.IbltSketch;
import dev.starling.internal.srp.sketch.SyncNote;
import dev.starling.internal.srp.timing.SrpTiming;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Reconciles the caches of two Starling peers with sketches (§18).
 *
 * <pre>
 *   probe: hash, tally   ──►   equal hashes: no response
 *                        ◄──   symbols, as many as the tally suggests
 *   missing packets      ──►
 *   want: short ids      ──►
 *                        ◄──   the wanted packets
 * </pre>
 *
 * <p>The responder is stateless. The initiator stores the symbols until they decode, and requests more if they do not.
 */
final class SketchReconciler {
    /** The maximum number of symbols. Caches that differ by more than these can decode are compared by summaries. */
    private static final int SYMBOLS_MAX = 16_384;

    /**
     * The number of most recent missing packets that are pushed to a full cache unsolicited. That peer requests the
     * others unless it has evicted them.
     */
    private static final int UNSOLICITED_MAX = 32;

    private static final int OPEN_MAX = 16;
    private static final int ATTEMPTS_MAX = 4;

    /** The timeout for the remaining symbols of a batch. */
    private static final long BATCH_TIMEOUT_NS = 100 * MS;

    /** The time after a probe in which symbols are accepted as its response. */
    private static final long PROBE_TIMEOUT_NS = 5000 * MS;

    /**
     * The number of ids processed per second, which takes about 10 % of a core. The next constant divides it to give
     * one peer's share.
     */
    private static final long WORK_PER_SECOND = 1_000_000;

    private static final int PEER_SHARE = 4;

    /** The symbols received from one peer so far. */
    private static final class ReceivedSymbols {
        final long salt;
        final long hash;
        final BitSet known = new BitSet();
        long[] symbols = new long[0];
        int attempts;
        long dueNs;

        ReceivedSymbols(long salt, long hash) {
            this.salt = salt;
            this.hash = hash;
        }
    }

    private final SrpContext context;
    private final SyncPushQueue pushQueue;
    private final Consumer<KnownPeer> bySummaries;
    private final CacheSynchronizer.Listener listener;
    private final Map<KnownPeer, ReceivedSymbols> open = new LinkedHashMap<>(0);
    private final TokenBucket work = TokenBucket.perSecond(WORK_PER_SECOND, WORK_PER_SECOND);
    private final RateTable<Bytes> workFor;
    private int lastDifference;

    /**
     * Creates the reconciler.
     *
     * @param bySummaries the fallback for a peer whose cache differs too much for a sketch
     * @param listener receives the result of each comparison that this peer has decoded
     */
    SketchReconciler(
            SrpContext context,
            SyncPushQueue pushQueue,
            Consumer<KnownPeer> bySummaries,
            CacheSynchronizer.Listener listener) {
        this.listener = listener;
        this.context = context;
        this.pushQueue = pushQueue;
        this.bySummaries = bySummaries;
        long share = WORK_PER_SECOND / PEER_SHARE;
        workFor = RateTable.perSecond(share, 2 * share, context.config.limits().peers());
    }

    void probe(KnownPeer peer, boolean answer) {
        SyncNote.Probe probe = new SyncNote.Probe(
                answer, hash(), context.cache.packets(), context.cache.tally().encode());
        peer.syncAnswersUntilNs = context.now() + PROBE_TIMEOUT_NS;
        context.send(peer, probe, SendClass.CONTROL);
    }

    private long hash() {
        return ByteBuffer.wrap(context.cache.hash().backingArray()).getLong();
    }

    boolean isEqual(SyncNote.Probe probe) {
        return probe.hash() == hash();
    }

    /** Returns whether symbols from this peer are being collected. */
    boolean isInProgress(KnownPeer peer) {
        return open.containsKey(peer);
    }

    /**
     * Returns the number of ids that differed in the latest comparison, excluding those being pushed, and resets it to
     * 0.
     */
    int takeLastDifference() {
        int difference = lastDifference;
        lastDifference = 0;
        return difference;
    }

    /** Handles a probe from a peer whose cache differs from the local one. */
    void onProbe(KnownPeer peer, SyncNote.Probe probe) {
        int ours = context.cache.packets();
        if (ours == 0) {
            if (!probe.answer()) {
                probe(peer, true);
            }
            return;
        }
        if (probe.packets() == 0) {
            if (mayWork(peer, 0)) {
                pushQueue.enqueue(peer, context.cache.ids());
            }
            return;
        }
        long least = Math.abs((long) probe.packets() - ours);
        long differences = Math.clamp(context.cache.tally().differences(probe.tally()), least, least + 2L * ours);
        // Summaries would push a full cache all the packets that it has evicted, so try symbols whenever they might
        // suffice.
        boolean anyFull = peer.full || context.evictions.any(context.now());
        if (anyFull ? least > SYMBOLS_MAX * 2 / 3 : differences > SYMBOLS_MAX / 2) {
            bySummaries.accept(peer);
            return;
        }
        sendSymbols(peer, context.random().nextLong(), 0, IbltSketch.symbolsFor((int) differences));
    }

    void onMore(KnownPeer peer, SyncNote.MoreSymbols more) {
        sendSymbols(peer, more.salt(), more.hash() == hash() ? more.from() : 0, more.end());
    }

    private void sendSymbols(KnownPeer peer, long salt, int from, int wanted) {
        int end = Math.min(wanted, SYMBOLS_MAX);
        if (!mayWork(peer, end)) {
            return;
        }
        long[] symbols = context.cache.sketch(salt).symbols(end);
        for (int at = from; at < end; at += SyncNote.SYMBOLS_MAX) {
            List<Long> some = Arrays.stream(symbols, at, Math.min(end, at + SyncNote.SYMBOLS_MAX))
                    .boxed()
                    .toList();
            context.send(peer, new SyncNote.Symbols(salt, hash(), at, end, some), SendClass.SYNC);
        }
    }

    /**
     * Returns whether the work budget allows a pass over the cache. A small note triggers such a pass, so the work is
     * limited per peer and in total.
     */
    private boolean mayWork(KnownPeer peer, int symbols) {
        return allowed(
                peer, workFor.take(peer.id, cost(symbols), context.now()) && work.take(cost(symbols), context.now()));
    }

    /**
     * Returns whether the work budget allows decoding. Locally initiated work counts only against that peer's share, so
     * other peers cannot exhaust it.
     */
    private boolean mayDecode(KnownPeer peer, int symbols) {
        return allowed(peer, workFor.take(peer.id, cost(symbols), context.now()));
    }

    private long cost(int symbols) {
        return Math.min(WORK_PER_SECOND / PEER_SHARE, context.cache.packets() + 4L * symbols + 1);
    }

    private boolean allowed(KnownPeer peer, boolean taken) {
        if (!taken) {
            context.reject(SrpRejection.RATE, "sketches for " + peer.endpoint);
        }
        return taken;
    }

    void onSymbols(KnownPeer peer, SyncNote.Symbols note) {
        if (note.end() > SYMBOLS_MAX
                || note.symbols().isEmpty()
                || note.from() + note.symbols().size() > note.end()) {
            context.reject(SrpRejection.BAD_BODY, "symbols");
            return;
        }
        ReceivedSymbols before = open.get(peer);
        if (before == null && context.now() >= peer.syncAnswersUntilNs) {
            context.reject(SrpRejection.UNSOLICITED, "symbols");
            return;
        }
        if (before == null && open.size() >= OPEN_MAX && note.symbols().size() < note.end()) {
            context.reject(SrpRejection.TABLE_FULL, "sketches");
            context.reached(SrpLimit.REPAIRS, OPEN_MAX);
            return;
        }
        ReceivedSymbols incoming = before;
        if (incoming == null || incoming.salt != note.salt() || incoming.hash != note.hash()) {
            if (before != null && !mayDecode(peer, note.end())) {
                return;
            }
            incoming = new ReceivedSymbols(note.salt(), note.hash());
            incoming.attempts = before == null ? 0 : before.attempts;
        }
        if (incoming.symbols.length < note.end()) {
            incoming.symbols = Arrays.copyOf(incoming.symbols, note.end());
        }
        for (int i = 0; i < note.symbols().size(); i++) {
            incoming.symbols[note.from() + i] = note.symbols().get(i);
            incoming.known.set(note.from() + i);
        }
        incoming.dueNs = context.now() + BATCH_TIMEOUT_NS;
        open.put(peer, incoming);
        if (incoming.known.cardinality() == incoming.symbols.length) {
            decode(peer, incoming);
        }
    }

    private void decode(KnownPeer peer, ReceivedSymbols incoming) {
        open.remove(peer);
        int count = incoming.symbols.length;
        if (!peer.direct() || !mayDecode(peer, count)) {
            return;
        }
        IbltSketch.Difference difference = context.cache.sketch(incoming.salt).decode(incoming.symbols, incoming.known);
        if (difference != null) {
            resolveDifference(peer, incoming.salt, difference);
            return;
        }
        int gap = incoming.known.nextClearBit(0);
        // On a lossy path this many symbols never arrive completely, because each new packet restarts them.
        if (gap == SYMBOLS_MAX || (count == SYMBOLS_MAX && incoming.attempts + 1 >= ATTEMPTS_MAX)) {
            bySummaries.accept(peer);
        } else if (++incoming.attempts < ATTEMPTS_MAX && open.size() < OPEN_MAX) {
            int end = gap < count ? count : Math.min(SYMBOLS_MAX, count + Math.max(SyncNote.SYMBOLS_MAX, count / 2));
            incoming.dueNs = context.now() + SrpTiming.RESPONSE_NS;
            open.put(peer, incoming);
            context.send(peer, new SyncNote.MoreSymbols(incoming.salt, incoming.hash, gap, end), SendClass.CONTROL);
        } else {
            context.reject(SrpRejection.BAD_BODY, "undecodable symbols");
        }
    }

    private void resolveDifference(KnownPeer peer, long salt, IbltSketch.Difference difference) {
        List<Long> shortIds = context.evictions.withoutEvicted(difference.theirs(), salt, context.now());
        List<Bytes> ours = difference.ours();
        listener.holdsAllBut(peer, ours);
        if (shortIds.isEmpty()) {
            listener.hasNothingNew(peer);
        }
        int withheld = peer.full ? Math.max(0, ours.size() - UNSOLICITED_MAX) : 0;
        boolean pushing = pushQueue.enqueue(peer, ours.subList(withheld, ours.size()));
        lastDifference = difference.theirs().size() + (pushing ? withheld : ours.size());
        for (int at = 0; at < shortIds.size(); at += SyncNote.SHORT_IDS_MAX) {
            List<Long> some = shortIds.subList(at, Math.min(shortIds.size(), at + SyncNote.SHORT_IDS_MAX));
            context.send(peer, new SyncNote.Want(salt, some), SendClass.CONTROL);
        }
    }

    void onWant(KnownPeer peer, SyncNote.Want want) {
        if (mayWork(peer, 0)) {
            pushQueue.enqueue(peer, context.cache.sketch(want.salt()).idsOf(want.shortIds()));
        }
    }

    long deadlineNs() {
        long next = Env.NEVER;
        if (!open.isEmpty()) {
            for (ReceivedSymbols incoming : open.values()) {
                next = Math.min(next, incoming.dueNs);
            }
        }
        return next;
    }

    void tick() {
        if (context.now() < deadlineNs()) {
            return;
        }
        new LinkedHashMap<>(open).forEach((peer, incoming) -> {
            if (incoming.dueNs <= context.now()) {
                decode(peer, incoming);
            }
        });
    }

    void clear() {
        open.clear();
    }
}
