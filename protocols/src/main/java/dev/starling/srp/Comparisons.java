package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.srp.sending.SendClass;
import dev.starling.srp.summary.CacheSummary;
import dev.starling.tables.TokenBucket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * Reconciliation of caches by 16-ary summaries (§8), on first contact, periodically with a random neighbour, and for
 * single packets. Equal buckets are skipped, {@link Handovers} takes what the other side lacks, and what comes in answer
 * is not multicast again.
 *
 * <p>It never stands in the way of messages: one comparison with a peer at a time, none while own publications wait,
 * summaries paced and in the class of what is handed over.
 */
final class Comparisons {
    private static final long MS = 1_000_000L;
    private static final int DEPTH_MAX = 64;
    /** Prefixes of this length belong to questions for a single packet, which are answered at once. */
    private static final int DEPTH_SINGLE = 12;

    private static final int SUMMARIES_PER_SECOND = 800;
    private static final int SUMMARIES_BURST = 64;
    /** Own packets that wait to be published: with so many, comparing would find what is about to be sent anyway. */
    private static final int PUBLISHING_MANY = 32;

    private static final long PUBLISHING_NS = 100 * MS;
    /** How long after a packet that a peer has handed over more of them are expected. */
    private static final long RECEIVING_NS = 300 * MS;
    /** How long after a summary of ours packets from that peer may be the answer. */
    private static final long ANSWER_NS = 600 * MS;

    private static final int HASH_BYTES = 20;

    /** All times are covered: any newer since-time means the last six hours only (§8). */
    private static final Bytes SINCE = Bytes.utf8("1");

    /** In usr3: this summary answers one of the same part, and is not itself answered with another. */
    private static final Bytes ANSWER = Bytes.utf8("starling/a");

    private static final List<@Nullable Bytes> NOTHING =
            Collections.unmodifiableList(new ArrayList<>(Collections.nCopies(CacheSummary.BUCKETS, null)));

    /** Is told what a peer holds. */
    interface Listener {
        void compared(KnownPeer peer, CacheSummary theirs, CacheSummary ours);
    }

    private final SrpContext context;
    private final Contacts contacts;
    private final Publisher publisher;
    private final Handovers handovers;
    private final Listener listener;
    private final TokenBucket summaries = TokenBucket.perSecond(SUMMARIES_PER_SECOND, SUMMARIES_BURST);
    /** Peers with which a comparison goes on, in turns. */
    private final SequencedSet<Bytes> comparing = new LinkedHashSet<>();

    private long activeUntilNs = Long.MIN_VALUE;
    private long nextRoundNs = Env.NEVER;
    private long nextWantedNs = Env.NEVER;

    Comparisons(SrpContext context, Contacts contacts, Publisher publisher, Handovers handovers, Listener listener) {
        this.context = context;
        this.contacts = contacts;
        this.publisher = publisher;
        this.handovers = handovers;
        this.listener = listener;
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
        long next = Math.min(nextRoundNs, nextWantedNs);
        return comparing.isEmpty() ? next : Math.min(next, summaries.nextNs(1));
    }

    /** A packet was new: for a while neighbours are compared with often. */
    void active() {
        context.busy();
        if (!context.config.repair().antiEntropy()) {
            return;
        }
        SrpConfig.Repair repair = context.config.repair();
        boolean quiet = activeUntilNs < context.now();
        activeUntilNs = context.now() + repair.activeFor();
        if (quiet) {
            nextRoundNs = Math.min(nextRoundNs, context.now() + jittered(repair.activePeriod()));
        }
    }

    void tick() {
        if (context.now() >= nextRoundNs) {
            round();
        }
        if (context.now() >= nextWantedNs) {
            nextWantedNs = Env.NEVER;
            context.peers
                    .where(peer -> contacts.alive(peer) && peer.comparison.isWanted())
                    .forEach(this::begin);
        }
        while (!comparing.isEmpty() && summaries.take(1, context.now())) {
            descend(comparing.removeFirst());
        }
    }

    private void round() {
        SrpConfig.Repair repair = context.config.repair();
        long period = activeUntilNs >= context.now() ? repair.activePeriod() : repair.idlePeriod();
        nextRoundNs = context.now() + jittered(period);
        List<KnownPeer> neighbours = context.peers.where(contacts::alive);
        if (neighbours.isEmpty()) {
            return;
        }
        KnownPeer neighbour = neighbours.get(context.random().nextInt(neighbours.size()));
        long pause = neighbour.starling ? (neighbour.comparison.patience() - 1) * period : repair.syncWindow();
        if (neighbour.syncedNs == Long.MIN_VALUE || context.now() - neighbour.syncedNs >= pause) {
            begin(neighbour);
        }
    }

    /** First contact: both caches are compared, as the reference does it. */
    void connected(KnownPeer peer) {
        if (context.config.repair().firstContactSync() && notLately(peer)) {
            begin(peer);
        }
    }

    private boolean notLately(KnownPeer peer) {
        return peer.syncedNs == Long.MIN_VALUE
                || context.now() - peer.syncedNs >= context.config.repair().syncWindow();
    }

    /** A peer has told the hash of its cache in a PONG. */
    void summaryHash(KnownPeer peer, Bytes hash) {
        if (context.config.repair().antiEntropy()
                && peer.direct()
                && notLately(peer)
                && !hash.equals(context.cache.hash())) {
            begin(peer);
        }
    }

    /** The own reachability is known: those who were met before are compared with now. */
    void ready() {
        context.peers.where(contacts::alive).forEach(this::connected);
    }

    private void begin(KnownPeer peer) {
        if (!context.ready() || goesOn(peer)) {
            // While it is not ready the answers would be dropped, and not be sent again for a while.
            return;
        }
        if (publisher.waiting() > PUBLISHING_MANY) {
            want(peer);
            return;
        }
        peer.syncedNs = context.now();
        peer.comparison.begin();
        summarise(peer, context.cache.summary(""), SendClass.CONTROL);
    }

    /** Whether this peer wants what others have kept, not only what it hears. */
    private boolean seeks() {
        return context.config.repair().firstContactSync()
                || context.config.repair().antiEntropy();
    }

    private boolean goesOn(KnownPeer peer) {
        return peer.comparison.goesOn()
                || handovers.waitFor(peer)
                || peer.comparison.receivedSince(context.now() - RECEIVING_NS);
    }

    private void want(KnownPeer peer) {
        peer.comparison.want();
        nextWantedNs = Math.min(nextWantedNs, context.now() + PUBLISHING_NS);
    }

    /** Asks one peer for one packet: an empty summary of all that has this id makes it push the packet. */
    void ask(KnownPeer peer, Bytes packetId) {
        CacheSummary nothing = CacheSummary.of(packetId.hex().substring(0, 2 * packetId.length() - 1), NOTHING);
        summarise(peer, nothing, SendClass.CONTROL);
    }

    /**
     * Asks one peer whether it holds a packet that we hold: our summary of it with a made-up hash, which the peer answers
     * with its own.
     */
    void question(KnownPeer peer, Bytes packetId) {
        int last = 2 * packetId.length() - 2;
        CacheSummary ours = context.cache.summary(packetId.hex().substring(0, last));
        List<@Nullable Bytes> buckets = new ArrayList<>(ours.buckets());
        buckets.set(packetId.nibble(last), context.randomBytes(HASH_BYTES));
        summarise(peer, CacheSummary.of(ours.prefix(), buckets), SendClass.CONTROL);
    }

    private void summarise(KnownPeer peer, CacheSummary summary, SendClass priority) {
        summarise(peer, summary, priority, SrpPacket.UNSET);
    }

    private void summarise(KnownPeer peer, CacheSummary summary, SendClass priority, Bytes mark) {
        peer.syncAnswersUntilNs = context.now() + ANSWER_NS;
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

    void onSync(Endpoint from, SrpPacket packet) {
        KnownPeer peer = context.peers.at(from);
        if (peer == null || !peer.direct()) {
            context.reject(SrpRejection.UNKNOWN_PEER, "sync");
            return;
        }
        CacheSummary theirs = CacheSummary.decode(packet.message());
        if (theirs == null) {
            context.reject(SrpRejection.BAD_BODY, "summary");
            return;
        }
        CacheSummary ours = context.cache.summary(theirs.prefix());
        listener.compared(peer, theirs, ours);
        if (theirs.hash().equals(ours.hash()) || theirs.prefix().length() >= DEPTH_MAX) {
            return;
        }
        if (!seeks() && theirs.prefix().length() < DEPTH_SINGLE) {
            // It would be sent all that it lacks. Its own messages are asked for singly.
            return;
        }
        if (theirs.prefix().isEmpty() && publisher.waiting() > PUBLISHING_MANY) {
            want(peer);
            return;
        }
        settle(peer, theirs, ours, packet.usr3().equals(ANSWER));
    }

    /**
     * Hands over what the peer lacks. If anything is missing here, our own summary of the same part asks for all of it at
     * once, and the peer looks deeper where both hold something; otherwise we do.
     */
    private void settle(KnownPeer peer, CacheSummary theirs, CacheSummary ours, boolean answer) {
        boolean lacking = false;
        for (int digit = 0; digit < CacheSummary.BUCKETS; digit++) {
            Bytes their = theirs.buckets().get(digit);
            Bytes our = ours.buckets().get(digit);
            lacking |= their != null && our == null;
            if (their == null && our != null && handovers.plan(peer, theirs.below(digit))) {
                peer.comparison.useful();
            }
        }
        if (lacking && peer.starling && !answer) {
            summarise(
                    peer, ours, theirs.prefix().length() >= DEPTH_SINGLE ? SendClass.CONTROL : SendClass.SYNC, ANSWER);
            return;
        }
        for (int digit = 0; digit < CacheSummary.BUCKETS; digit++) {
            Bytes their = theirs.buckets().get(digit);
            Bytes our = ours.buckets().get(digit);
            if (their != null && !their.equals(our) && (our != null || !peer.starling)) {
                differs(peer, theirs.below(digit));
            }
        }
    }

    private void differs(KnownPeer peer, String prefix) {
        if (prefix.length() > DEPTH_SINGLE) {
            summarise(peer, context.cache.summary(prefix), SendClass.CONTROL);
        } else if (peer.comparison.differs(prefix)) {
            comparing.add(peer.id);
        } else {
            context.reject(SrpRejection.TABLE_FULL, "differences");
        }
    }

    private void descend(Bytes peerId) {
        KnownPeer peer = context.peers.get(peerId);
        if (peer == null || !peer.comparison.goesOn()) {
            return;
        }
        if (!peer.direct()) {
            peer.comparison.clear();
            return;
        }
        summarise(peer, context.cache.summary(peer.comparison.next()), SendClass.SYNC);
        if (peer.comparison.goesOn()) {
            comparing.addLast(peerId);
        }
    }

    /** Whether a packet from this peer may be the answer to a summary of ours. */
    boolean awaits(@Nullable KnownPeer peer) {
        return peer != null && context.now() < peer.syncAnswersUntilNs;
    }

    /** A peer has handed over a packet. */
    void received(KnownPeer peer) {
        peer.comparison.received(context.now());
    }

    void forgetAll() {
        handovers.clear();
        comparing.clear();
        context.peers.where(peer -> true).forEach(peer -> peer.comparison.clear());
    }
}
