package dev.starling.srp;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.srp.body.SrpBodies;
import dev.starling.srp.body.SrpBody;
import dev.starling.srp.cache.ComposedIds;
import dev.starling.srp.cache.Evictions;
import dev.starling.srp.cache.PacketCache;
import dev.starling.srp.peers.KnownPeer;
import dev.starling.srp.peers.PeerTable;
import dev.starling.srp.sending.AddressBudget;
import dev.starling.srp.sending.Departures;
import dev.starling.srp.sending.NamedAddresses;
import dev.starling.srp.sending.Paces;
import dev.starling.srp.sending.ReceiveRates;
import dev.starling.srp.sending.ReferenceQuota;
import dev.starling.srp.sending.SeenPackets;
import dev.starling.srp.sending.SendClass;
import dev.starling.srp.sending.SendQueue;
import dev.starling.srp.sketch.Note;
import java.util.HexFormat;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * What the parts of one SRP peer share: tables, the own identity and reachability, and the way out. The parts are
 * plain objects that {@link SrpMachine} calls; none keeps the environment beyond a call.
 */
final class SrpContext {
    /** Our mark in fields that the reference ignores: usr4 of PING, PONG and JOIN. */
    private static final Bytes MARK = Bytes.utf8("starling/1");

    /** The mark of an indexed peer. */
    static final Bytes MARK_INDEXED = Bytes.utf8("starling/1+");

    /** Hops after which nothing is relayed (§4). */
    static final long HOPS_MAX = 16;

    private static final int SALT_BYTES = 8;
    private static final int BACKLOG = 64;
    private static final int QUEUE_LOW = 256;

    /** So many datagrams go to each endpoint at once when the peer stops. */
    static final int LAST_BURST = 256;

    final SrpMachine.Setup setup;
    final SrpConfig config;
    final Bytes selfId;
    final Counters counters = new Counters();
    final PeerTable peers;
    final PacketCache<SrpPacket> cache;
    final SeenPackets seenPackets;
    final Paces paces;
    final SendQueue queue;
    final Departures departures = new Departures();
    final AddressBudget budget;
    final ReceiveRates rates;
    private final ReferenceQuota referenceQuota;
    final Evictions evictions = new Evictions();
    final ComposedIds composed = new ComposedIds();
    final Groups groups = new Groups();

    /** The own NAT type as on the wire, 0 while unknown. */
    int natBits;

    @Nullable
    Endpoint publicEndpoint;

    @Nullable
    Endpoint mainLocal;

    @Nullable
    Endpoint probeLocal;

    private long nowNs;
    private long busyNs = Long.MIN_VALUE;
    long startedNs;

    /** When the latest packet was stored, milliseconds since 1970. */
    long storedAtMs;

    private @Nullable Env<? super DatagramOutput<SrpEvent>> env;

    SrpContext(SrpMachine.Setup setup, SrpConfig config) {
        this.setup = setup;
        // An indexed peer is there for a whole network, and everything that counts peers follows from its limits.
        this.config = setup.indexed() ? config.limits(config.limits().indexed()) : config;
        selfId = setup.identity().srpId();
        SrpConfig.Limits limits = this.config.limits();
        peers = new PeerTable(limits.peers());
        cache = cache(limits);
        seenPackets = new SeenPackets(limits.gateEntries());
        paces = new Paces(this::roundTripNs, limits.peers());
        queue = new SendQueue(queueLimits(limits), paces);
        budget = budget(this.config);
        rates = rates(limits);
        referenceQuota = new ReferenceQuota(limits.peers());
    }

    static PacketCache<SrpPacket> cache(SrpConfig.Limits limits) {
        return new PacketCache<>(
                SrpPacketFields.INSTANCE,
                new PacketCache.Limits(
                        limits.cacheBytes(),
                        limits.foreignClusterShare(),
                        limits.senderShare(),
                        limits.fragments(),
                        (long) limits.fragments() * SrpPacket.DATAGRAM_MAX));
    }

    static SendQueue.Limits queueLimits(SrpConfig.Limits limits) {
        return new SendQueue.Limits(
                limits.sendQueue(), limits.sendPerSecond(), limits.sendPerSecondPerPeer(), limits.openers());
    }

    private long roundTripNs(Endpoint to) {
        KnownPeer peer = peers.at(to);
        return peer == null ? 0 : peer.roundTripNs;
    }

    static ReceiveRates rates(SrpConfig.Limits limits) {
        return new ReceiveRates(
                new ReceiveRates.Rate(limits.receivePerSecond(), limits.receiveBurst()),
                new ReceiveRates.Rate(limits.controlPerSecond(), limits.controlBurst()),
                limits.peers());
    }

    static AddressBudget budget(SrpConfig config) {
        SrpConfig.Timers timers = config.timers();
        return new AddressBudget(new AddressBudget.Limits(
                config.limits().peers(),
                config.limits().pool(),
                config.limits().openers(),
                timers.keepalive(),
                timers.peerExpiry(),
                2 * timers.introFallback()));
    }

    void enter(Env<? super DatagramOutput<SrpEvent>> current) {
        env = current;
        nowNs = current.nowNs();
    }

    void leave() {
        env = null;
    }

    private Env<? super DatagramOutput<SrpEvent>> env() {
        Env<? super DatagramOutput<SrpEvent>> current = env;
        if (current == null) {
            throw new IllegalStateException("outside of handle");
        }
        return current;
    }

    /** The time of the latest input. */
    long now() {
        return nowNs;
    }

    /** A new packet has come or was made. */
    void busy() {
        busyNs = now();
    }

    /** Whether nobody has published for a while. */
    boolean isCalm() {
        return busyNs == Long.MIN_VALUE || now() - busyNs >= 2 * config.timers().keepalive();
    }

    long epochMs() {
        return env().epochMs();
    }

    RandomGenerator random() {
        return env().random();
    }

    void emit(SrpEvent event) {
        env().out(new DatagramOutput.Notify<>(event));
    }

    void out(DatagramOutput<SrpEvent> output) {
        env().out(output);
    }

    private void sendNow(int socket, Endpoint to, byte[] data) {
        out(new DatagramOutput.Send<>(socket, to, data));
        Long ended = departures.left(data);
        if (ended != null) {
            emit(new SrpEvent.Sent(ended));
        }
    }

    /** Sends what has waited and may go now. */
    void drain() {
        queue.drain(now(), this::sendNow);
    }

    /** Gives back the memory of what is over. */
    void expire() {
        budget.expire(now());
        seenPackets.expire(now());
        rates.expire(now());
        queue.expire(now());
        failDropped();
    }

    /** Whether more messages of this class wait for a peer than keep its path busy: the rest is better kept in the cache. */
    boolean isBacklogged(KnownPeer peer, SendClass as) {
        return queue.waiting(peer.endpoint, as) >= BACKLOG;
    }

    /** Whether much waits for its turn although its path would take it. Openers wait for a rate of their own, and hold up nothing. */
    boolean isSendingAllItMay() {
        return queue.waiting() - queue.waiting(SendClass.OPENER) >= QUEUE_LOW && queue.anyReadyButOpeners();
    }

    /** Nobody answers at this endpoint any more: what waits for it is dropped, and counted. */
    void abandon(Endpoint at) {
        for (int left = queue.abandon(at); left > 0; left--) {
            reject(SrpRejection.UNKNOWN_PEER);
        }
    }

    /** Before the end: what waits gets its only chance, and what is too much for that is counted. */
    void flush() {
        for (int left = queue.flush(LAST_BURST, this::sendNow); left > 0; left--) {
            reject(SrpRejection.QUEUE_FULL);
        }
        failDropped();
    }

    private void failDropped() {
        for (long token : departures.dropped(hop -> queue.waiting(hop.endpoint, SendClass.STREAM) == 0)) {
            emit(new SrpEvent.Failed(token, "the message was dropped before all of it had left"));
        }
    }

    /** The message that a packet follows, by the id under which it was delivered here. */
    Bytes followedBy(SrpPacket packet) {
        return composed.followedBy(packet.previousId(), packet.usr3(), now());
    }

    /** Learns how others name a whole message; one that is a single packet has no other name. */
    void learnNames(SrpPacket head, Bytes sealed) {
        if (head.index() == 0) {
            composed.learn(head.packetId(), head.previousId(), sealed, now());
        }
    }

    void reject(SrpRejection reason) {
        counters.rejected(reason);
    }

    /** Counts the rejection and leaves the detail, if anybody records. */
    void reject(SrpRejection reason, String detail) {
        counters.rejected(reason);
        if (env().span().recording()) {
            env().span().event(reason.code(), detail);
        }
    }

    /** The own mark. */
    Bytes mark() {
        return setup.indexed() ? MARK_INDEXED : MARK;
    }

    /** The own groups for those who understand it; an indexed peer has none. */
    Bytes groupMarks() {
        return setup.indexed() ? SrpPacket.UNSET : groups.marks();
    }

    static boolean marked(SrpPacket packet) {
        return packet.usr4().equals(MARK) || packet.usr4().equals(MARK_INDEXED);
    }

    boolean ready() {
        return setup.indexed() || natBits != 0;
    }

    /** Milliseconds since the start, as {@code uptime} on the wire. */
    long uptimeMs() {
        return (now() - startedNs) / 1_000_000;
    }

    /** Twelve random hexadecimal digits: a ping or reflection id. */
    String nonce() {
        return HexFormat.of().toHexDigits(random().nextLong(), 12);
    }

    /**
     * A {@code previousId} that gives a question an id of its own: a reference peer drops an id that it has seen lately,
     * and the same question has to be asked again at times.
     */
    Bytes salt() {
        return randomBytes(SALT_BYTES);
    }

    /** Random bytes that nobody can guess. */
    Bytes randomBytes(int length) {
        byte[] bytes = new byte[length];
        random().nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Sends to a known peer from the socket that reaches it. */
    boolean send(KnownPeer to, SrpPacket packet, SendClass priority) {
        return send(to, packet.type(), SrpCodec.encode(packet), priority);
    }

    /** Sends a note to a peer that takes them. It needs no id: nobody passes it on or remembers it. */
    void send(KnownPeer to, Note note, SendClass priority) {
        if (to.takesNotes()) {
            SrpPacket packet = SrpPacket.of(SrpType.SYNC)
                    .usr3(Note.MARK)
                    .message(note.encode(to.token))
                    .build();
            send(to, packet, priority);
        }
    }

    /** The same for bytes that go to several. */
    boolean send(KnownPeer to, SrpType type, byte[] data, SendClass priority) {
        to.sentNs = now();
        Endpoint elsewhere = to.elsewhere;
        if (elsewhere != null && type != SrpType.PING) {
            send(elsewhere, to.socket, type, data, priority);
        }
        return send(to.endpoint, to.socket, type, data, priority);
    }

    /**
     * Whether a peer takes the packet now; counts it if so. Packets of a reference peer's own groups are never held back, but
     * they count: once it has had a foreign packet from an endpoint, it counts all of that endpoint's.
     */
    boolean withinQuota(KnownPeer to, SrpPacket packet) {
        boolean counted = !to.starling && (packet.type() == SrpType.PUBLISH || packet.type() == SrpType.JOIN);
        return !counted || referenceQuota.take(to.id, now()) || to.isIn(packet.subclusterId());
    }

    /** Sends unless that would amplify towards an address that has not proven itself; returns whether it was queued. */
    boolean send(Endpoint to, int socket, SrpPacket packet, SendClass priority) {
        return send(to, socket, packet.type(), SrpCodec.encode(packet), priority);
    }

    /** As {@link #send(Endpoint, int, SrpPacket, SendClass)}, for bytes that go to several. */
    boolean send(Endpoint to, int socket, SrpType type, byte[] data, SendClass priority) {
        if (!answerable(to)) {
            return false;
        }
        if (!budget.maySend(to, data.length, now())) {
            reject(SrpRejection.AMPLIFICATION, to.toString());
            return false;
        }
        return enqueue(to, socket, type, data, priority);
    }

    private boolean answerable(Endpoint to) {
        if (NamedAddresses.answerable(to, mainLocal) || budget.isTrusted(to)) {
            return true;
        }
        reject(SrpRejection.BAD_ADDRESS, to.toString());
        return false;
    }

    /** Whether an address that a peer names may be sent a first word; counted when not. */
    boolean dialable(Endpoint to, @Nullable Endpoint by) {
        if (NamedAddresses.dialable(to, by, mainLocal, publicEndpoint)) {
            return true;
        }
        reject(SrpRejection.BAD_ADDRESS, to.toString());
        return false;
    }

    /** Sends a first word to an address that somebody named; the budget for such is small. */
    boolean probe(Endpoint to, int socket, SrpPacket packet) {
        byte[] data = SrpCodec.encode(packet);
        if (!budget.maySend(to, data.length, now()) && !budget.mayProbe(to, data.length, now())) {
            reject(SrpRejection.AMPLIFICATION, to.toString());
            return false;
        }
        return enqueue(to, socket, packet.type(), data, SendClass.CONTROL);
    }

    private boolean enqueue(Endpoint to, int socket, SrpType type, byte[] data, SendClass priority) {
        counters.sent(type, data.length);
        return queued(queue.send(to, socket, data, priority, now(), this::sendNow));
    }

    /** Queues one datagram of a traversal; paced, and within what the budget grants for it. */
    boolean burst(Endpoint to, int socket, byte[] data) {
        if (!budget.mayBurst(to, data.length, now())) {
            reject(SrpRejection.AMPLIFICATION, "traversal");
            return false;
        }
        return queued(queue.enqueue(to, socket, data, SendClass.OPENER));
    }

    /** Whether the datagram itself was taken; an older one may have gone for it. */
    private boolean queued(SendQueue.@Nullable Loss loss) {
        if (loss == null) {
            return true;
        }
        reject(SrpRejection.QUEUE_FULL, loss.of().toString());
        return !loss.newcomer();
    }

    /** A packet without links of a type that carries JSON, its id computed. */
    SrpPacket.Builder control(SrpType type, SrpBody body) {
        Bytes message = SrpBodies.write(body);
        return SrpPacket.of(type)
                .message(message)
                .packetId(PacketIds.control(SrpPacket.UNSET, message, SrpPacket.UNSET));
    }
}
