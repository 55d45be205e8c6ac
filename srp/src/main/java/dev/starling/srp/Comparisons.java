package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.sending.SendClass;
import dev.starling.srp.sketch.CatchUp;
import dev.starling.srp.sketch.Note;
import dev.starling.srp.summary.CacheSummary;
import dev.starling.tables.ExpiringMap;
import dev.starling.tables.TokenBucket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import org.jspecify.annotations.Nullable;

/**
 * When caches are compared: on first contact, periodically with a random neighbour, and for single packets. With peers that
 * take notes {@link Reconciliations} does it; with all others it is done here, by 16-ary summaries (§8). Equal buckets are skipped, {@link Handovers} takes what the other side lacks, and what comes in answer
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

    /** A difference of so many packets that stays, as between full caches, makes rounds rarer: down to one in so many. */
    private static final int STAYING_MANY = 32;

    private static final long UNSETTLED_NS = 600_000 * MS;
    private static final int ASKED_MAX = 8192;
    private static final int PATIENCE_MAX = 32;
    private static final int ROUNDS_FOR_A_MISS = 3;
    /** One peer in so many compares after a packet that all its feeders have brought. */
    private static final int LOOKS_AFTER_OTHERS = 8;

    /** Buckets of so few ids are told apart by trying their subsets; a level deeper, buckets of sixteen times as many are such. */
    private static final int FEW = 7;

    /** All times are covered: any newer since-time means the last six hours only (§8). */
    private static final Bytes SINCE = Bytes.utf8("1");

    /** In usr3: this summary answers one of the same part, and is not itself answered with another. */
    private static final Bytes ANSWER = Bytes.utf8("starling/a");

    private static final List<@Nullable Bytes> NOTHING =
            Collections.unmodifiableList(new ArrayList<>(Collections.nCopies(CacheSummary.BUCKETS, null)));

    /** Before a prefix that waits for its turn: the peer is to send all that it has there. */
    private static final String ALL_OF = "*";

    /** Is told what a peer holds. */
    interface Listener {
        void compared(KnownPeer peer, CacheSummary theirs, CacheSummary ours);
    }

    private final SrpContext context;
    private final Contacts contacts;
    private final Publisher publisher;
    private final Handovers handovers;
    private final Listener listener;
    final Reconciliations sketches;
    private final TokenBucket summaries = TokenBucket.perSecond(SUMMARIES_PER_SECOND, SUMMARIES_BURST);
    /** Peers with which a comparison goes on, in turns. */
    private final SequencedSet<Bytes> comparing = new LinkedHashSet<>();

    private final ExpiringMap<Bytes, Boolean> askedOfReference = new ExpiringMap<>(ASKED_MAX);

    private int patience = 1;
    private final CatchUp catchUp = new CatchUp();

    /** Is compared with when the source has ended or failed: it has what was lost on the way. */
    private @Nullable KnownPeer passedOver;

    private long roundNs = Long.MIN_VALUE;
    private long activeUntilNs = Long.MIN_VALUE;
    private long nextRoundNs = Env.NEVER;
    private long nextWantedNs = Env.NEVER;

    Comparisons(SrpContext context, Contacts contacts, Publisher publisher, Handovers handovers, Listener listener) {
        this.context = context;
        this.contacts = contacts;
        this.publisher = publisher;
        this.handovers = handovers;
        this.listener = listener;
        sketches = new Reconciliations(context, handovers, this::bySummaries);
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
        next = passedOver == null ? next : Math.min(next, catchUp.freeNs());
        return comparing.isEmpty() ? next : Math.min(next, summaries.nextNs(1));
    }

    /** An own packet is on its way: for a while neighbours are compared with often. */
    void active() {
        context.busy();
        hurry(context.config.repair().activeFor());
    }

    /**
     * A packet was new.
     *
     * @param fed whether feeders bring packets to us and all our neighbours: then their misses tell when to compare
     */
    void accepted(boolean live, boolean fed) {
        context.busy();
        if (!live) {
            catchUp.gained(context.now());
            patience = 1;
        }
        if (!live || !fed) {
            hurry(context.config.repair().activeFor());
        }
    }

    /** So many feeders have not brought a packet. Where all have, some peers still look after a neighbour whose feeders are all gone. */
    void missed(int feeders) {
        SrpConfig.Repair repair = context.config.repair();
        if (feeders > 0) {
            hurry(feeders > 1 ? repair.activeFor() : ROUNDS_FOR_A_MISS * repair.activePeriod());
        } else if (context.random().nextInt(LOOKS_AFTER_OTHERS) == 0) {
            nextRoundNs = Math.min(nextRoundNs, context.now() + (patience - 1) * repair.activePeriod());
        }
    }

    private void hurry(long forNs) {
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
        KnownPeer second = passedOver;
        if (second != null && context.now() >= catchUp.freeNs()) {
            passedOver = null;
            if (contacts.alive(second)) {
                begin(second, /* drawn= */ true);
            }
        }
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
        boolean stays = sketches.takeLastDifference() >= STAYING_MANY && !catchUp.hasGainedSince(roundNs);
        patience = stays ? Math.min(2 * patience, PATIENCE_MAX) : 1;
        roundNs = context.now();
        nextRoundNs = context.now() + jittered(patience * period);
        List<KnownPeer> neighbours = context.peers.draw(1, context.random(), contacts::alive);
        if (neighbours.isEmpty()) {
            return;
        }
        KnownPeer neighbour = neighbours.getFirst();
        long pause = neighbour.starling ? (neighbour.comparison.patience() - 1) * period : repair.syncWindow();
        if (neighbour.syncedNs == Long.MIN_VALUE || context.now() - neighbour.syncedNs >= pause) {
            begin(neighbour, /* drawn= */ true);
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
                && (patience == 1 || !peer.takesNotes())
                && notLately(peer)
                && !goesOn(peer)
                && !hash.equals(context.cache.hash())) {
            begin(peer);
        }
    }

    /** The own reachability is known: those who were met before are compared with now. */
    void ready() {
        context.peers.where(contacts::alive).forEach(this::connected);
    }

    /** Compares with this peer, unless that is under way. */
    void begin(KnownPeer peer) {
        begin(peer, /* drawn= */ false);
    }

    private void begin(KnownPeer peer, boolean drawn) {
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
        if (!peer.takesNotes()) {
            summarise(peer, context.cache.summary(""), SendClass.CONTROL);
        } else if (hasItsTurn(peer, drawn)) {
            sketches.probe(peer, false);
        }
    }

    /** Where one that has come or asked is passed over, rounds come soon: the source may fail. */
    private boolean hasItsTurn(KnownPeer peer, boolean drawn) {
        // Without rounds, one that is passed over would never be asked.
        if (!context.config.repair().antiEntropy()
                || catchUp.admits(
                        peer.id, peer.packets - context.cache.packets(), drawn, context.now(), context.random())) {
            return true;
        }
        if (!drawn) {
            passedOver = passedOver == null && !catchUp.isSource(peer.id) ? peer : passedOver;
            hurry(context.config.repair().activeFor());
        }
        return false;
    }

    private void bySummaries(KnownPeer peer) {
        if (!peer.comparison.goesOn()) {
            summarise(peer, context.cache.summary(""), SendClass.CONTROL);
        }
    }

    void onProbe(KnownPeer peer, Note.Probe probe) {
        peer.packets = probe.packets();
        if (sketches.isEqual(probe) || !seeks() || handovers.waitFor(peer) || !hasItsTurn(peer, /* drawn= */ false)) {
            return;
        }
        if (publisher.waiting() > PUBLISHING_MANY) {
            want(peer);
        } else {
            sketches.onProbe(peer, probe);
        }
    }

    /** Whether this peer wants what others have kept, not only what it hears. */
    private boolean seeks() {
        return context.config.repair().firstContactSync()
                || context.config.repair().antiEntropy();
    }

    private boolean goesOn(KnownPeer peer) {
        return peer.comparison.goesOn()
                || sketches.goesOn(peer)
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

    void onSummary(KnownPeer peer, SrpPacket packet) {
        CacheSummary theirs = CacheSummary.decode(packet.message());
        if (theirs == null) {
            context.reject(SrpRejection.BAD_BODY, "summary");
            return;
        }
        if (!peer.starling && !theirs.prefix().isEmpty() && theirs.prefix().length() < DEPTH_SINGLE) {
            // It answers slowly, and a new comparison would ask for the same again.
            peer.syncedNs = context.now();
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
        boolean reference = !peer.starling && theirs.prefix().length() < DEPTH_SINGLE;
        if (reference && isLastButOne(theirs, ours)) {
            differs(peer, theirs.prefix());
            return;
        }
        for (int digit = 0; digit < CacheSummary.BUCKETS; digit++) {
            Bytes their = theirs.buckets().get(digit);
            Bytes our = ours.buckets().get(digit);
            if (their != null && !their.equals(our) && (our != null || !peer.starling)) {
                String prefix = theirs.below(digit);
                if (!reference || !settleFew(peer, prefix, their)) {
                    differs(peer, prefix);
                }
            }
        }
    }

    /**
     * A reference peer answers a summary with one for each of its buckets, equal or not. Where its summaries of these buckets are the last
     * that are needed, and many, one of ours gets them all; ours of each bucket would get those of the level below.
     */
    private boolean isLastButOne(CacheSummary theirs, CacheSummary ours) {
        int differing = 0;
        for (int digit = 0; digit < CacheSummary.BUCKETS; digit++) {
            Bytes their = theirs.buckets().get(digit);
            differing += their != null && !their.equals(ours.buckets().get(digit)) ? 1 : 0;
        }
        int most = CacheSummary.BUCKETS * CacheSummary.BUCKETS * FEW / 2;
        int held = context.cache.under(theirs.prefix(), most).size();
        return differing > 1
                && held > CacheSummary.BUCKETS * FEW
                && held < most
                && !theirs.prefix().isEmpty();
    }

    /** A bucket of few ids needs no summary: the peer has some of ours, or is asked for all of its own. False where there are more. */
    private boolean settleFew(KnownPeer peer, String prefix, Bytes theirHash) {
        List<Bytes> ours = context.cache.under(prefix, FEW + 1);
        if (ours.size() > FEW) {
            return false;
        }
        List<Bytes> lacking = CacheSummary.beyond(ours, theirHash);
        if (lacking == null) {
            differs(peer, ALL_OF + prefix);
            // Where that has not helped, it has one that we do not take any more, and may lack any of ours.
            boolean again = !isFirstTime(peer, "?" + theirHash.hex(), UNSETTLED_NS);
            lacking = again ? ours : List.of();
        }
        if (handovers.plan(peer, lacking)) {
            peer.comparison.useful();
        }
        return true;
    }

    private void differs(KnownPeer peer, String prefix) {
        if (prefix.length() > DEPTH_SINGLE && !prefix.startsWith(ALL_OF)) {
            summarise(peer, context.cache.summary(prefix), SendClass.CONTROL);
        } else if (peer.starling
                || isFirstTime(peer, prefix, context.config.repair().syncWindow() / 2)) {
            if (peer.comparison.differs(prefix)) {
                comparing.add(peer.id);
            } else {
                context.reject(SrpRejection.TABLE_FULL, "differences");
            }
        }
    }

    /** At first contact both sides begin, and the same differences are found twice. */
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
        if (peer == null || !peer.comparison.goesOn()) {
            return;
        }
        if (!peer.direct()) {
            peer.comparison.clear();
            return;
        }
        String prefix = peer.comparison.next();
        summarise(
                peer,
                prefix.startsWith(ALL_OF)
                        ? CacheSummary.of(prefix.substring(ALL_OF.length()), NOTHING)
                        : context.cache.summary(prefix),
                SendClass.SYNC);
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
        sketches.clear();
        comparing.clear();
        context.peers.where(peer -> true).forEach(peer -> peer.comparison.clear());
    }
}
