package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.sketch.CatchUpScheduler;
import dev.starling.internal.srp.sketch.SyncNote;
import dev.starling.internal.srp.summary.CacheSummary;
import dev.starling.internal.srp.summary.ComparisonState;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Runs anti-entropy between packet caches: on first contact, periodically with a random neighbour, and for single
 * packets. {@link SketchReconciler} compares with peers that support notes, and this class compares with all others by
 * 16-ary summaries (§8). Equal buckets are skipped, {@link SyncPushQueue} pushes the packets that the other peer lacks, and
 * packets received this way are not multicast again.
 *
 * <p>Comparisons never delay messages. Only one runs per peer at a time, none starts while many local publications are
 * queued, and summaries are paced and sent at the priority of pushed packets.
 */
final class CacheSynchronizer {
    private static final int DEPTH_MAX = 64;
    /** The prefix length from which a summary counts as a request for a single packet and is answered immediately. */
    static final int DEPTH_SINGLE = 12;

    /** The longest prefix with which {@link #checkPossession} can ask. */
    static final int DEPTH_CHECK_MAX = DEPTH_MAX - 2;

    private static final int SUMMARIES_PER_SECOND = 800;
    private static final int SUMMARIES_BURST = 64;
    /**
     * The number of queued local packets above which comparisons are postponed, because they would only find packets
     * that are about to be sent.
     */
    private static final int PUBLISHING_MANY = 32;

    /** The time after which a postponed comparison is attempted again. */
    private static final long POSTPONEMENT_NS = 100 * MS;

    private static final int HASH_BYTES = 20;

    /**
     * The size of a persistent difference, as between full caches, from which the interval between rounds backs off.
     */
    private static final int PERSISTENT_DIFFERENCE_MIN = 32;

    /** The time for which a request is remembered, to recognize a difference that it did not resolve. */
    private static final long REQUEST_MEMORY_NS = 600 * SECOND;

    private static final int ASKED_MAX = 8192;
    private static final int BACKOFF_MAX = 32;
    private static final int ROUNDS_FOR_A_MISS = 3;
    /**
     * After a packet that all its feeders delivered, a peer compares caches with a probability of one in this number.
     */
    private static final int SPOT_CHECK_ONE_IN = 8;

    /**
     * The largest bucket whose difference is found by trying all subsets of its ids. A bucket sixteen times as large
     * splits into such buckets one level deeper.
     */
    private static final int SUBSET_SEARCH_MAX = 7;

    /**
     * The since-time that covers all packets. With any later time, a reference peer offers only the last six hours
     * (§8).
     */
    private static final Bytes SINCE = Bytes.utf8("1");

    /** In usr3, marks a summary that responds to one for the same prefix and must not be answered with another. */
    private static final Bytes ANSWER = Bytes.utf8("starling/a");

    private static final List<@Nullable Bytes> NOTHING =
            Collections.unmodifiableList(new ArrayList<>(Collections.nCopies(CacheSummary.BUCKETS, null)));

    /** Marks a queued prefix for which the peer should send all its packets. */
    private static final String ALL_OF = "*";

    /** The callbacks for the results of comparisons. */
    interface Listener {
        /** Reports a peer's summary together with the local one. */
        void compared(KnownPeer peer, CacheSummary theirs, CacheSummary ours);

        /** Reports that a peer holds all locally cached packets except these. */
        void holdsAllBut(KnownPeer peer, List<Bytes> lacking);

        /** Reports that a peer holds no packet that this one wants. */
        void hasNothingNew(KnownPeer peer);
    }

    private final SrpContext context;
    private final PingHandler pingHandler;
    private final Publisher publisher;
    private final SyncPushQueue pushQueue;
    private final Listener listener;
    final SketchReconciler sketches;
    private final TokenBucket summaries = TokenBucket.perSecond(SUMMARIES_PER_SECOND, SUMMARIES_BURST);
    /** The peers with a comparison in progress, in round-robin order. */
    private final SequencedSet<Bytes> comparing = new LinkedHashSet<>();

    private final ExpiringMap<Bytes, Boolean> askedOfReference = new ExpiringMap<>(ASKED_MAX);

    private int backoff = 1;
    private final CatchUpScheduler catchUp = new CatchUpScheduler();

    /**
     * A peer that was deferred during catch-up. It is compared with when the source has finished or failed, to recover
     * lost packets.
     */
    private @Nullable KnownPeer deferred;

    private long roundNs = Long.MIN_VALUE;
    private long activeUntilNs = Long.MIN_VALUE;
    private long nextRoundNs = Env.NEVER;
    private long nextWantedNs = Env.NEVER;

    CacheSynchronizer(
            SrpContext context,
            PingHandler pingHandler,
            Publisher publisher,
            SyncPushQueue pushQueue,
            Listener listener) {
        this.context = context;
        this.pingHandler = pingHandler;
        this.publisher = publisher;
        this.pushQueue = pushQueue;
        this.listener = listener;
        sketches = new SketchReconciler(context, pushQueue, this::bySummaries, listener);
    }

    void start() {
        if (context.config.repair().antiEntropy()) {
            nextRoundNs = context.now() + jittered(context.config.repair().idlePeriod());
        }
    }

    private long jittered(long period) {
        return period / 2 + context.random().nextLong(period);
    }

    long deadlineNs() {
        long next = Math.min(Math.min(nextRoundNs, nextWantedNs), sketches.deadlineNs());
        next = deferred == null ? next : Math.min(next, catchUp.freeNs());
        return comparing.isEmpty() ? next : Math.min(next, summaries.nextNs(1));
    }

    /** Shortens the comparison period for a while, because this peer has published a packet. */
    void active() {
        context.markActivity();
        shortenPeriod(context.config.repair().activeFor());
    }

    /**
     * Handles a new packet.
     *
     * @param fed whether this peer and all its neighbours receive packets from feeders, in which case the feeders'
     *     misses trigger comparisons instead
     */
    void accepted(boolean live, boolean fed) {
        context.markActivity();
        if (!live) {
            catchUp.gained(context.now());
            backoff = 1;
        }
        if (!live || !fed) {
            shortenPeriod(context.config.repair().activeFor());
        }
    }

    /**
     * Handles the number of feeders that failed to deliver a watched packet. If none failed, a few peers still compare,
     * in case a neighbour has lost all its feeders.
     */
    void missed(int feeders) {
        SrpConfig.Repair repair = context.config.repair();
        if (feeders > 0) {
            shortenPeriod(feeders > 1 ? repair.activeFor() : ROUNDS_FOR_A_MISS * repair.activePeriod());
        } else if (context.random().nextInt(SPOT_CHECK_ONE_IN) == 0) {
            nextRoundNs = Math.min(nextRoundNs, context.now() + (backoff - 1) * repair.activePeriod());
        }
    }

    private void shortenPeriod(long forNs) {
        SrpConfig.Repair repair = context.config.repair();
        if (!repair.antiEntropy()) {
            return;
        }
        boolean quiet = activeUntilNs < context.now();
        activeUntilNs = Math.max(activeUntilNs, context.now() + forNs);
        if (quiet) {
            nextRoundNs = Math.min(nextRoundNs, context.now() + jittered(repair.activePeriod()));
        }
    }

    void tick() {
        sketches.tick();
        KnownPeer second = deferred;
        if (second != null && context.now() >= catchUp.freeNs()) {
            deferred = null;
            if (pingHandler.alive(second)) {
                begin(second, /* drawn= */ true);
            }
        }
        if (context.now() >= nextRoundNs) {
            round();
        }
        if (context.now() >= nextWantedNs) {
            nextWantedNs = Env.NEVER;
            context.peers
                    .where(peer -> pingHandler.alive(peer) && peer.comparison.isPostponed())
                    .forEach(this::begin);
        }
        while (!comparing.isEmpty() && summaries.take(1, context.now())) {
            descend(comparing.removeFirst());
        }
    }

    private void round() {
        SrpConfig.Repair repair = context.config.repair();
        long period = activeUntilNs >= context.now() ? repair.activePeriod() : repair.idlePeriod();
        boolean stays = sketches.takeLastDifference() >= PERSISTENT_DIFFERENCE_MIN && !catchUp.hasGainedSince(roundNs);
        backoff = stays ? Math.min(2 * backoff, BACKOFF_MAX) : 1;
        roundNs = context.now();
        nextRoundNs = context.now() + jittered(backoff * period);
        List<KnownPeer> neighbours = context.peers.draw(1, context.random(), pingHandler::alive);
        if (neighbours.isEmpty()) {
            return;
        }
        KnownPeer neighbour = neighbours.getFirst();
        long intervalNs = neighbour.starling ? (neighbour.comparison.backoff() - 1) * period : repair.syncWindow();
        if (neighbour.syncedNs == Long.MIN_VALUE || context.now() - neighbour.syncedNs >= intervalNs) {
            begin(neighbour, /* drawn= */ true);
        }
    }

    /** Compares the caches on first contact, as the reference implementation does. */
    void connected(KnownPeer peer) {
        if (context.config.repair().firstContactSync() && isSyncDue(peer)) {
            begin(peer);
        }
    }

    private boolean isSyncDue(KnownPeer peer) {
        return peer.syncedNs == Long.MIN_VALUE
                || context.now() - peer.syncedNs >= context.config.repair().syncWindow();
    }

    /** Handles the cache hash in a peer's PONG, and starts a comparison if it differs from the local one. */
    void summaryHash(KnownPeer peer, Bytes hash) {
        if (context.config.repair().antiEntropy()
                && peer.direct()
                && (backoff == 1 || !peer.supportsNotes())
                && isSyncDue(peer)
                && !isInProgress(peer)
                && !hash.equals(context.cache.hash())) {
            begin(peer);
        }
    }

    /** Compares with the peers that connected before the local NAT type was known. */
    void ready() {
        context.peers.where(pingHandler::alive).forEach(this::connected);
    }

    /** Starts a comparison with the peer unless one is in progress. */
    void begin(KnownPeer peer) {
        begin(peer, /* drawn= */ false);
    }

    private void begin(KnownPeer peer, boolean drawn) {
        if (!context.ready() || isInProgress(peer)) {
            // Until this peer is ready it would drop the responses, and they would not be resent for a while.
            return;
        }
        if (publisher.waiting() > PUBLISHING_MANY) {
            postpone(peer);
            return;
        }
        peer.syncedNs = context.now();
        peer.comparison.begin();
        if (!peer.supportsNotes()) {
            sendSummary(peer, context.cache.summary(""), SendClass.CONTROL);
        } else if (mayCompareNow(peer, drawn)) {
            sketches.probe(peer, false);
        }
    }

    /**
     * Returns whether catch-up permits a comparison with the peer now. If a peer that connected or probed is deferred,
     * the period is shortened, because the current source may fail.
     */
    private boolean mayCompareNow(KnownPeer peer, boolean drawn) {
        // Without periodic rounds, a deferred peer would never be compared with.
        if (!context.config.repair().antiEntropy()
                || catchUp.admits(
                        peer.id, peer.packets - context.cache.packets(), drawn, context.now(), context.random())) {
            return true;
        }
        if (!drawn) {
            deferred = deferred == null && !catchUp.isSource(peer.id) ? peer : deferred;
            shortenPeriod(context.config.repair().activeFor());
        }
        return false;
    }

    private void bySummaries(KnownPeer peer) {
        if (!peer.comparison.isInProgress()) {
            sendSummary(peer, context.cache.summary(""), SendClass.CONTROL);
        }
    }

    void onProbe(KnownPeer peer, SyncNote.Probe probe) {
        peer.packets = probe.packets();
        if (probe.packets() == 0 || sketches.isEqual(probe)) {
            listener.hasNothingNew(peer);
        }
        if (sketches.isEqual(probe)) {
            listener.holdsAllBut(peer, List.of());
            return;
        }
        if (!wantsHistory() || pushQueue.hasBacklog(peer) || !mayCompareNow(peer, /* drawn= */ false)) {
            return;
        }
        if (publisher.waiting() > PUBLISHING_MANY) {
            postpone(peer);
        } else {
            sketches.onProbe(peer, probe);
        }
    }

    /** Returns whether this peer wants the cached packets of others, in addition to live ones. */
    private boolean wantsHistory() {
        return context.config.repair().firstContactSync()
                || context.config.repair().antiEntropy();
    }

    private boolean isInProgress(KnownPeer peer) {
        return peer.comparison.isInProgress()
                || sketches.isInProgress(peer)
                || pushQueue.hasBacklog(peer)
                || peer.comparison.receivedSince(context.now() - SrpTiming.PUSH_GAP_NS);
    }

    private void postpone(KnownPeer peer) {
        peer.comparison.postpone();
        nextWantedNs = Math.min(nextWantedNs, context.now() + POSTPONEMENT_NS);
    }

    /**
     * Requests one packet from one peer by sending an empty summary for its id, which makes the peer push the packet.
     */
    void requestPacket(KnownPeer peer, Bytes packetId) {
        CacheSummary nothing = CacheSummary.of(packetId.hex().substring(0, 2 * packetId.length() - 1), NOTHING);
        sendSummary(peer, nothing, SendClass.CONTROL);
    }

    /**
     * Checks whether a peer holds a locally cached packet. It sends the local summary for that id with a random hash,
     * which the peer answers with its own summary.
     *
     * @param depth the length of the prefix, from {@link #DEPTH_SINGLE} to {@link #DEPTH_CHECK_MAX}; that of a holder's response is one more
     */
    void checkPossession(KnownPeer peer, Bytes packetId, int depth) {
        CacheSummary ours = context.cache.summary(packetId.hex().substring(0, depth));
        List<@Nullable Bytes> buckets = new ArrayList<>(ours.buckets());
        buckets.set(packetId.nibble(depth), context.randomBytes(HASH_BYTES));
        sendSummary(peer, CacheSummary.of(ours.prefix(), buckets), SendClass.CONTROL);
    }

    private void sendSummary(KnownPeer peer, CacheSummary summary, SendClass priority) {
        sendSummary(peer, summary, priority, SrpPacket.UNSET);
    }

    private void sendSummary(KnownPeer peer, CacheSummary summary, SendClass priority, Bytes mark) {
        peer.syncAnswersUntilNs = context.now() + SrpTiming.RESPONSE_NS;
        Bytes message = summary.encode();
        Bytes salt = context.salt();
        context.send(
                peer,
                SrpPacket.of(SrpType.SYNC)
                        .previousId(salt)
                        .message(message)
                        .packetId(PacketIds.control(salt, message, SrpPacket.UNSET))
                        .usr3(mark)
                        .usr4(SINCE)
                        .build(),
                priority);
    }

    void onSummary(KnownPeer peer, SrpPacket packet) {
        CacheSummary theirs = CacheSummary.decode(packet.message());
        if (theirs == null) {
            context.reject(SrpRejection.BAD_BODY, "summary");
            return;
        }
        if (!peer.starling && !theirs.prefix().isEmpty() && theirs.prefix().length() < DEPTH_SINGLE) {
            // A reference peer responds slowly, and a new comparison would repeat the same requests.
            peer.syncedNs = context.now();
        }
        CacheSummary ours = context.cache.summary(theirs.prefix());
        listener.compared(peer, theirs, ours);
        if (theirs.hash().equals(ours.hash()) || theirs.prefix().length() >= DEPTH_MAX) {
            return;
        }
        if (!wantsHistory() && theirs.prefix().length() < DEPTH_SINGLE) {
            // Responding would make the peer push all packets that are missing here. Requests about single packets are
            // still answered.
            return;
        }
        if (theirs.prefix().isEmpty() && publisher.waiting() > PUBLISHING_MANY) {
            postpone(peer);
            return;
        }
        resolveDifferences(peer, theirs, ours, packet.usr3().equals(ANSWER));
    }

    /**
     * Queues the packets that the peer lacks. If packets are missing locally, the local summary for the same prefix
     * requests all of them at once, and the peer descends into the buckets that both hold. Otherwise this peer
     * descends.
     */
    private void resolveDifferences(KnownPeer peer, CacheSummary theirs, CacheSummary ours, boolean answer) {
        boolean lacking = false;
        for (int digit = 0; digit < CacheSummary.BUCKETS; digit++) {
            Bytes their = theirs.buckets().get(digit);
            Bytes our = ours.buckets().get(digit);
            lacking |= their != null && our == null;
            if (their == null && our != null && pushQueue.enqueue(peer, theirs.bucketPrefix(digit))) {
                peer.comparison.markUseful();
            }
        }
        if (lacking && peer.starling && !answer) {
            sendSummary(
                    peer, ours, theirs.prefix().length() >= DEPTH_SINGLE ? SendClass.CONTROL : SendClass.SYNC, ANSWER);
            return;
        }
        boolean reference = !peer.starling && theirs.prefix().length() < DEPTH_SINGLE;
        if (reference && prefersOneSummary(theirs, ours)) {
            queueDifference(peer, theirs.prefix());
            return;
        }
        for (int digit = 0; digit < CacheSummary.BUCKETS; digit++) {
            Bytes their = theirs.buckets().get(digit);
            Bytes our = ours.buckets().get(digit);
            if (their != null && !their.equals(our) && (our != null || !peer.starling)) {
                String prefix = theirs.bucketPrefix(digit);
                if (!reference || !resolveSmallBucket(peer, prefix, their)) {
                    queueDifference(peer, prefix);
                }
            }
        }
    }

    /**
     * Returns whether one summary of this prefix is cheaper than one for each differing bucket. A reference peer
     * answers a summary with one for each of its buckets, equal or not. If those are the last level needed and many are
     * needed, one summary fetches them all, whereas a summary per bucket would fetch the level below.
     */
    private boolean prefersOneSummary(CacheSummary theirs, CacheSummary ours) {
        int differing = 0;
        for (int digit = 0; digit < CacheSummary.BUCKETS; digit++) {
            Bytes their = theirs.buckets().get(digit);
            differing += their != null && !their.equals(ours.buckets().get(digit)) ? 1 : 0;
        }
        int most = CacheSummary.BUCKETS * CacheSummary.BUCKETS * SUBSET_SEARCH_MAX / 2;
        int held = context.cache.idsWithPrefix(theirs.prefix(), most).size();
        return differing > 1
                && held > CacheSummary.BUCKETS * SUBSET_SEARCH_MAX
                && held < most
                && !theirs.prefix().isEmpty();
    }

    /**
     * Resolves a small bucket without a further summary: either the peer holds a subset of the local ids, or it is
     * asked for all its packets. Returns false if the bucket is too large for this.
     */
    private boolean resolveSmallBucket(KnownPeer peer, String prefix, Bytes theirHash) {
        List<Bytes> ours = context.cache.idsWithPrefix(prefix, SUBSET_SEARCH_MAX + 1);
        if (ours.size() > SUBSET_SEARCH_MAX) {
            return false;
        }
        List<Bytes> lacking = CacheSummary.missingFrom(ours, theirHash);
        if (lacking == null) {
            queueDifference(peer, ALL_OF + prefix);
            // If that request did not help before, the peer holds a packet that is no longer accepted here, and it may
            // lack any of the local ones.
            boolean again = !isFirstTime(peer, "?" + theirHash.hex(), REQUEST_MEMORY_NS);
            lacking = again ? ours : List.of();
        }
        if (pushQueue.enqueue(peer, lacking)) {
            peer.comparison.markUseful();
        }
        return true;
    }

    private void queueDifference(KnownPeer peer, String prefix) {
        if (prefix.length() > DEPTH_SINGLE && !prefix.startsWith(ALL_OF)) {
            sendSummary(peer, context.cache.summary(prefix), SendClass.CONTROL);
        } else if (peer.starling
                || isFirstTime(peer, prefix, context.config.repair().syncWindow() / 2)) {
            if (peer.comparison.addDifference(prefix)) {
                comparing.add(peer.id);
            } else {
                context.reject(SrpRejection.TABLE_FULL, "differences");
                context.reached(SrpLimit.REPAIRS, ComparisonState.DIFFERING_MAX);
            }
        }
    }

    /**
     * Returns whether a prefix is new for this peer within the given time. On first contact both peers start a
     * comparison and would find each difference twice.
     */
    private boolean isFirstTime(KnownPeer peer, String prefix, long withinNs) {
        Bytes part = Bytes.concat(peer.id, Bytes.utf8(prefix));
        askedOfReference.expire(context.now());
        if (askedOfReference.contains(part, context.now())) {
            return false;
        }
        askedOfReference.put(part, Boolean.TRUE, context.now() + withinNs);
        return true;
    }

    private void descend(Bytes peerId) {
        KnownPeer peer = context.peers.get(peerId);
        if (peer == null || !peer.comparison.isInProgress()) {
            return;
        }
        if (!peer.direct()) {
            peer.comparison.clear();
            return;
        }
        String prefix = peer.comparison.next();
        sendSummary(
                peer,
                prefix.startsWith(ALL_OF)
                        ? CacheSummary.of(prefix.substring(ALL_OF.length()), NOTHING)
                        : context.cache.summary(prefix),
                SendClass.SYNC);
        if (peer.comparison.isInProgress()) {
            comparing.addLast(peerId);
        }
    }

    /** Returns whether a packet from the peer may be a response to a recent summary. */
    boolean awaits(@Nullable KnownPeer peer) {
        return peer != null && context.now() < peer.syncAnswersUntilNs;
    }

    /** Records that the peer has pushed a packet. */
    void received(KnownPeer peer) {
        peer.comparison.received(context.now());
    }

    void reset() {
        pushQueue.clear();
        sketches.clear();
        comparing.clear();
        context.peers.where(peer -> true).forEach(peer -> peer.comparison.clear());
    }
}
