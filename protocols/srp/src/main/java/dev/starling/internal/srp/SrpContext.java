package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.srp.peers.KnownPeer.NO_CLOCK;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.srp.body.SrpBodies;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.cache.ComposedMessageIds;
import dev.starling.internal.srp.cache.PacketCache;
import dev.starling.internal.srp.cache.RecentEvictions;
import dev.starling.internal.srp.group.ClockEra;
import dev.starling.internal.srp.group.ExpiredMessages;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PeerTable;
import dev.starling.internal.srp.sending.AmplificationLimiter;
import dev.starling.internal.srp.sending.CongestionControllers;
import dev.starling.internal.srp.sending.DestinationFilter;
import dev.starling.internal.srp.sending.PendingStreamSends;
import dev.starling.internal.srp.sending.ReceiveRateLimiter;
import dev.starling.internal.srp.sending.ReferencePeerQuota;
import dev.starling.internal.srp.sending.SeenPackets;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.sending.SendQueue;
import dev.starling.internal.srp.sketch.SyncNote;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state that the components of one SRP peer share: the tables, the local identity and reachability, and the send
 * path. The components are plain objects that {@link SrpMachine} calls, and none retains the environment beyond a call.
 */
public final class SrpContext {
    /**
     * The marker that identifies a Starling peer, in usr4 of PING, PONG and JOIN, which the reference implementation
     * ignores.
     */
    private static final Bytes MARK = Bytes.utf8("starling/1");

    /** The marker of an indexed Starling peer. */
    public static final Bytes MARK_INDEXED = Bytes.utf8("starling/1+");

    /** The hop count from which a packet is no longer relayed (§4). */
    static final long HOPS_MAX = 16;

    private static final int SALT_BYTES = 8;
    private static final long CLOCK_LEAD_MIN_MS = 60_000;
    private static final int BACKLOG = 64;
    private static final int QUEUE_LOW = 256;

    /** The number of datagrams that are flushed to each endpoint when the peer stops. */
    static final int LAST_BURST = 256;

    final SrpMachine.Setup setup;
    final SrpConfig config;
    final Bytes selfId;
    final SrpCounters counters = new SrpCounters();
    final PeerTable peers;
    final PacketCache<SrpPacket> cache;
    final SeenPackets seenPackets;
    final CongestionControllers congestion;
    final SendQueue queue;
    final PendingStreamSends pendingStreams = new PendingStreamSends();
    private final SendQueue.Sink transmitter = new Transmitter();
    final AmplificationLimiter budget;
    final ReceiveRateLimiter rates;
    private final ReferencePeerQuota referenceQuota;
    final RecentEvictions evictions = new RecentEvictions();
    final ComposedMessageIds composed = new ComposedMessageIds();
    final JoinedGroups groups;
    final ExpiredMessages expired = new ExpiredMessages();
    final RotationHold rotations = new RotationHold(this);
    final ClockEra clockEra = new ClockEra();

    /** Whether the driver writes the cache to a store. */
    boolean hasStore;

    /** The wire value of the local NAT type, or 0 while it is unknown. */
    int natBits;

    @Nullable
    Endpoint publicEndpoint;

    @Nullable
    Endpoint mainLocal;

    @Nullable
    Endpoint probeLocal;

    /** The wall clock of a bootstrap peer, less the local monotonic time. */
    private long bootstrapClockMs = NO_CLOCK;

    private long nowNs;
    private long busyNs = Long.MIN_VALUE;
    long startedNs;

    /** The time at which the latest packet was stored, in milliseconds since 1970. */
    long storedAtMs;

    private @Nullable Env<? super DatagramOutput<SrpEvent>> env;

    SrpContext(SrpMachine.Setup setup, SrpConfig config) {
        this.setup = setup;
        // An indexed peer serves a whole network, so scale the limits from which all per-peer tables are sized.
        this.config = setup.indexed() ? config.limits(config.limits().indexed()) : config;
        selfId = setup.identity().srpId();
        SrpConfig.Limits limits = this.config.limits();
        peers = new PeerTable(limits.peers());
        cache = cache(limits);
        groups = new JoinedGroups(limits.cacheBytes());
        seenPackets = new SeenPackets(limits.gateEntries());
        congestion = new CongestionControllers(this::roundTripNs, limits.peers());
        queue = new SendQueue(queueLimits(limits), congestion);
        budget = budget(this.config);
        rates = rates(limits);
        referenceQuota = new ReferencePeerQuota(limits.peers());
    }

    static PacketCache<SrpPacket> cache(SrpConfig.Limits limits) {
        return new PacketCache<>(
                SrpCodec.SrpPacketFields.INSTANCE,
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

    static ReceiveRateLimiter rates(SrpConfig.Limits limits) {
        return new ReceiveRateLimiter(
                new ReceiveRateLimiter.Rate(limits.receivePerSecond(), limits.receiveBurst()),
                new ReceiveRateLimiter.Rate(limits.controlPerSecond(), limits.controlBurst()),
                limits.peers());
    }

    static AmplificationLimiter budget(SrpConfig config) {
        SrpConfig.Timers timers = config.timers();
        return new AmplificationLimiter(new AmplificationLimiter.Limits(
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
            throw new IllegalStateException("the environment is available only during handle()");
        }
        return current;
    }

    /** Returns the time of the latest input. */
    long now() {
        return nowNs;
    }

    /** Records that a new packet has arrived or was published. */
    void markActivity() {
        busyNs = now();
    }

    /** Returns whether no new packet has been seen for two ticks. */
    boolean isIdle() {
        return busyNs == Long.MIN_VALUE || now() - busyNs >= 2 * config.timers().keepalive();
    }

    long epochMs() {
        return env().epochMs();
    }

    /** Returns the earlier of the local time and that of a sender, by which the timestamps in its packets are judged. */
    long epochMsOf(Endpoint sender) {
        KnownPeer peer = peers.at(sender);
        return epochMs() - (peer == null ? 0 : peer.clockLagMs);
    }

    /** Notes the time in a ping, if it comes from a bootstrap peer that the user has configured. */
    void learnClock(Endpoint from, @Nullable Long timestampMs) {
        if (timestampMs != null && budget.isTrusted(from)) {
            bootstrapClockMs = timestampMs - now() / MS;
        }
    }

    /**
     * Returns the time with which a message of a strict group is dated. If the local clock is far behind that of a
     * bootstrap peer or of the recipient, it is the latest of them, because the message would otherwise seem expired.
     */
    long authorEpochMs(@Nullable KnownPeer recipient) {
        long latestMs = now() / MS + Math.max(bootstrapClockMs, recipient == null ? NO_CLOCK : recipient.clockMs);
        return latestMs > epochMs() + CLOCK_LEAD_MIN_MS ? latestMs : epochMs();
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

    private final class Transmitter implements SendQueue.Sink {
        @Override
        public void send(int socket, Endpoint to, byte[] data) {
            out(new DatagramOutput.Send<>(socket, to, data));
            Long ended = pendingStreams.onDequeued(data);
            if (ended != null) {
                emit(new SrpEvent.Sent(ended));
            }
        }

        @Override
        public void expired(byte[] data) {
            reject(SrpRejection.STALE, "stream");
            reached(SrpLimit.UNICAST_WAIT, StreamPacketHandler.QUEUE_NS_MAX / 1_000_000);
            Long ended = pendingStreams.onDequeued(data);
            if (ended != null) {
                emit(new SrpEvent.Failed(ended, "the message was dropped because it had waited too long for the path"));
            }
        }
    }

    /** Sends the queued datagrams that may be sent now. */
    void drain() {
        queue.drain(now(), transmitter);
    }

    /** Removes expired state. */
    void expire() {
        budget.expire(now());
        seenPackets.expire(now());
        rates.expire(now());
        queue.expire(now());
        failDropped();
    }

    /**
     * Returns whether more datagrams of this class are queued for a peer than its path needs. Further packets should
     * then stay in the cache.
     */
    boolean isBacklogged(KnownPeer peer, SendClass sendClass) {
        return queue.waiting(peer.endpoint, sendClass) >= BACKLOG;
    }

    /**
     * Returns whether the total send rate is the bottleneck: many datagrams are queued although their paths could take
     * them. Port openers do not count, because they have their own rate limit.
     */
    boolean isRateLimited() {
        return queue.waiting() - queue.waiting(SendClass.OPENER) >= QUEUE_LOW && queue.anyReadyButOpeners();
    }

    /** Drops and counts the messages queued for an endpoint that no longer responds. */
    void abandon(Endpoint at) {
        for (int left = queue.abandon(at); left > 0; left--) {
            reject(SrpRejection.UNKNOWN_PEER);
        }
    }

    /** Flushes the send queue before shutdown, and counts the messages that exceed the last burst. */
    void flush() {
        for (int left = queue.flush(LAST_BURST, transmitter); left > 0; left--) {
            reject(SrpRejection.QUEUE_FULL);
        }
        failDropped();
    }

    private void failDropped() {
        for (long token : pendingStreams.removeDropped(hop -> queue.waiting(hop.endpoint, SendClass.STREAM) == 0)) {
            emit(new SrpEvent.Failed(token, "the message was dropped before it was completely sent"));
        }
    }

    /** Returns the local id of the message that a packet follows. */
    Bytes followedBy(SrpPacket packet) {
        return composed.followedBy(packet.previousId(), packet.usr3(), now());
    }

    /**
     * Records the ids by which reference peers know a complete fragmented message. A single-packet message has no other
     * id.
     */
    void learnComposedIds(SrpPacket head, Bytes sealed) {
        if (head.index() == 0) {
            composed.learn(head.packetId(), head.previousId(), sealed, now());
        }
    }

    void reject(SrpRejection reason) {
        counters.rejected(reason);
    }

    /** Counts a rejection and, if the span is being recorded, adds the detail to it. */
    void reject(SrpRejection reason, String detail) {
        counters.rejected(reason);
        if (env().span().recording()) {
            env().span().event(reason.code(), detail);
        }
    }

    /** Counts a refusal, eviction or loss at a limit that has the given value. */
    void reached(SrpLimit limit, long value) {
        counters.reached(limit, value, 1);
    }

    /** Returns whether this peer connects only to configured peers and to peers that initiate the connection. */
    boolean seeksNone() {
        return config.limits().degree() == 0;
    }

    /** Returns this peer's Starling marker. */
    Bytes mark() {
        return setup.indexed() ? MARK_INDEXED : MARK;
    }

    /** Returns the Bloom filter of the joined groups, which is unset for an indexed peer. */
    Bytes groupFilter() {
        return setup.indexed() ? SrpPacket.UNSET : groups.filter();
    }

    static boolean isFromStarling(SrpPacket packet) {
        return packet.usr4().equals(MARK) || packet.usr4().equals(MARK_INDEXED);
    }

    boolean ready() {
        return setup.indexed() || natBits != 0;
    }

    /** Returns the milliseconds since the start, for the {@code uptime} field. */
    long uptimeMs() {
        return (now() - startedNs) / 1_000_000;
    }

    /** Returns twelve random hexadecimal digits for a ping id or reflection id. */
    String nonce() {
        return HexFormat.of().toHexDigits(random().nextLong(), 12);
    }

    /**
     * Returns a random {@code previousId} that gives a request a unique id. A reference peer drops an id that it has
     * seen recently, but the same request must sometimes be repeated.
     */
    Bytes salt() {
        return randomBytes(SALT_BYTES);
    }

    /** Returns unpredictable random bytes. */
    Bytes randomBytes(int length) {
        byte[] bytes = new byte[length];
        random().nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Sends a packet to a known peer from the socket that reaches it. */
    boolean send(KnownPeer to, SrpPacket packet, SendClass priority) {
        return send(to, packet.type(), SrpCodec.encode(packet), priority);
    }

    /**
     * Sends a note if the peer supports notes. A note has no packet id, because it is neither relayed nor remembered.
     */
    void send(KnownPeer to, SyncNote note, SendClass priority) {
        if (to.supportsNotes()) {
            SrpPacket packet = SrpPacket.of(SrpType.SYNC)
                    .usr3(SyncNote.MARK)
                    .message(note.encode(to.token))
                    .build();
            send(to, packet, priority);
        }
    }

    /** Sends an encoded packet to a known peer, so that one encoding can serve several peers. */
    boolean send(KnownPeer to, SrpType type, byte[] data, SendClass priority) {
        return send(to, type, data, priority, Env.NEVER);
    }

    /** Sends an encoded packet to a known peer, unless it is still queued after {@code expiryNs}. */
    boolean send(KnownPeer to, SrpType type, byte[] data, SendClass priority, long expiryNs) {
        to.sentNs = now();
        Endpoint elsewhere = to.newEndpoint;
        if (elsewhere != null && type != SrpType.PING) {
            send(elsewhere, to.socket, type, data, priority, expiryNs);
        }
        return send(to.endpoint, to.socket, type, data, priority, expiryNs);
    }

    /**
     * Returns whether the peer's quota allows the packet now, and charges it if so. Packets of a reference peer's own
     * groups are never withheld but are charged, because that peer counts all packets of an endpoint once it has
     * received a foreign one from there.
     */
    boolean withinQuota(KnownPeer to, SrpPacket packet) {
        boolean counted = !to.starling && (packet.type() == SrpType.PUBLISH || packet.type() == SrpType.JOIN);
        return !counted || referenceQuota.take(to.id, now()) || to.isIn(packet.subclusterId());
    }

    /**
     * Sends a packet unless it would exceed the amplification limit for an unvalidated address. Returns whether it was
     * sent or queued.
     */
    boolean send(Endpoint to, int socket, SrpPacket packet, SendClass priority) {
        return send(to, socket, packet.type(), SrpCodec.encode(packet), priority);
    }

    /** Sends an encoded packet like {@link #send(Endpoint, int, SrpPacket, SendClass)}. */
    boolean send(Endpoint to, int socket, SrpType type, byte[] data, SendClass priority) {
        return send(to, socket, type, data, priority, Env.NEVER);
    }

    private boolean send(Endpoint to, int socket, SrpType type, byte[] data, SendClass priority, long expiryNs) {
        if (!answerable(to)) {
            return false;
        }
        if (!budget.maySend(to, data.length, now())) {
            reject(SrpRejection.AMPLIFICATION, to.toString());
            return false;
        }
        return enqueue(to, socket, type, data, priority, expiryNs);
    }

    private boolean answerable(Endpoint to) {
        if (DestinationFilter.answerable(to, mainLocal) || budget.isTrusted(to)) {
            return true;
        }
        reject(SrpRejection.BAD_ADDRESS, to.toString());
        return false;
    }

    /** Returns whether an address that a peer has named may be contacted, and counts a rejection otherwise. */
    boolean dialable(Endpoint to, @Nullable Endpoint by) {
        if (DestinationFilter.dialable(to, by, mainLocal, publicEndpoint)) {
            return true;
        }
        reject(SrpRejection.BAD_ADDRESS, to.toString());
        return false;
    }

    /** Sends a first packet to an address that another peer has named, within the small budget for such probes. */
    boolean probe(Endpoint to, int socket, SrpPacket packet) {
        byte[] data = SrpCodec.encode(packet);
        if (!budget.maySend(to, data.length, now()) && !budget.mayProbe(to, data.length, now())) {
            reject(SrpRejection.AMPLIFICATION, to.toString());
            return false;
        }
        return enqueue(to, socket, packet.type(), data, SendClass.CONTROL, Env.NEVER);
    }

    private boolean enqueue(Endpoint to, int socket, SrpType type, byte[] data, SendClass priority, long expiryNs) {
        counters.sent(type, data.length);
        return queued(queue.send(to, socket, data, priority, now(), expiryNs, transmitter));
    }

    /** Queues one datagram of a NAT traversal, which is paced and limited by the traversal's budget. */
    boolean burst(Endpoint to, int socket, byte[] data) {
        if (!budget.mayBurst(to, data.length, now())) {
            reject(SrpRejection.AMPLIFICATION, "traversal");
            return false;
        }
        return queued(queue.enqueue(to, socket, data, SendClass.OPENER));
    }

    /**
     * Counts any loss, and returns whether the new datagram was accepted. An older one may have been dropped for it.
     */
    private boolean queued(SendQueue.@Nullable Loss loss) {
        if (loss == null) {
            return true;
        }
        reject(SrpRejection.QUEUE_FULL, loss.of().toString());
        reached(SrpLimit.SEND_QUEUE, config.limits().sendQueue());
        return !loss.newcomer();
    }

    /** Returns a builder for an unlinked control packet with a JSON body and its computed id. */
    SrpPacket.Builder control(SrpType type, SrpBody body) {
        Bytes message = SrpBodies.write(body);
        return SrpPacket.of(type)
                .message(message)
                .packetId(PacketIds.control(SrpPacket.UNSET, message, SrpPacket.UNSET));
    }

    static SrpMachine.Link linkOf(KnownPeer peer) {
        SrpEvent.Path path = peer.direct() ? SrpEvent.Path.DIRECT : SrpEvent.Path.PROXIED;
        return new SrpMachine.Link(peer.id, peer.endpoint, peer.natBits, path, peer.indexed);
    }

    /** Returns the sorted ids of the connected peers in any group with this subcluster id. */
    List<Bytes> members(Bytes subclusterId) {
        // A list has only tags, which can be compared only with the groups whose cluster id is known here.
        List<GroupId> joined = groups.ids().stream()
                .filter(group -> group.subclusterId().equals(subclusterId))
                .toList();
        return peers.ids(peer -> peer.groupList() == null
                ? peer.isIn(subclusterId)
                : joined.stream().anyMatch(peer::isIn));
    }

    /** Returns the connected peers, sorted by id. */
    List<SrpMachine.Link> links() {
        List<SrpMachine.Link> found = new ArrayList<>();
        peers.where(KnownPeer::connected).forEach(peer -> found.add(linkOf(peer)));
        found.sort(Comparator.comparing(SrpMachine.Link::peerId));
        return found;
    }
}
