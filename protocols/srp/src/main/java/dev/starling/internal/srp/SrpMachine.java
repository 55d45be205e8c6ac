package dev.starling.internal.srp;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.nat.behavior.Lull;
import dev.starling.internal.srp.body.SrpBodies;
import dev.starling.internal.srp.body.SrpBody;
import dev.starling.internal.srp.cache.PacketLifetime;
import dev.starling.internal.srp.cache.PacketOrigin;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.peers.FeederSelector;
import dev.starling.internal.srp.peers.IdentityProof;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.sending.SendClass;
import dev.starling.internal.srp.sketch.SyncNote;
import dev.starling.internal.srp.summary.CacheSummary;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of one peer of the Stream Relay Protocol. Socket {@link #MAIN} carries all ordinary traffic, socket
 * {@link #PROBE} detects firewalls, and the sockets from 2 on form a pool for traversal from behind a hard NAT.
 *
 * <p>The first inputs must be {@link DatagramInput.SocketOpened} for the main and probe sockets, then
 * {@link SrpCommand.Restore} if there is a saved state, then {@link SrpCommand.AddBootstrap}. After that, inputs may
 * come in any order.
 */
public final class SrpMachine implements Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> {
    /** The main socket's number. */
    public static final int MAIN = 0;

    /** The probe socket's number. */
    public static final int PROBE = 1;

    /**
     * The settings that are fixed for a peer's run.
     *
     * @param clusterId the cluster id that the peer sends in its pings, or {@link SrpPacket#UNSET}
     * @param indexed whether this is an indexed peer, which is publicly reachable and has no cluster
     */
    public record Setup(Identity identity, Bytes clusterId, boolean indexed) {}

    /** The status of a connected peer. */
    public record Link(Bytes peerId, Endpoint endpoint, int natBits, SrpEvent.Path path, boolean indexed) {}

    private final SrpContext context;
    private final FeederSelector feeds;
    private final PingHandler pingHandler;
    private final DeliveryQueue deliveries;
    private final NatTypeDetector natDetector;
    private final BootstrapDialer bootstraps;
    private final Multicast multicast;
    private final NatTraversal traversal;
    private final JoinHandler joinHandler;
    private final GroupAnnouncer announcer;
    private final PublishHandler publishHandler;
    private final SyncPushQueue pushQueue;
    private final Publisher publisher;
    private final ReplicationTracker replication;
    private final CacheSynchronizer cacheSync;
    private final RotationInquiry inquiry;
    private final QueryHandler queries;
    private final GapRepair gaps;
    private final StreamPacketHandler streams;

    /**
     * Detects a sudden silence. It may trigger often, because chats pause frequently and a heartbeat to all peers is
     * cheap.
     */
    private final Lull silence = new Lull(2_000_000_000L, 8_000_000_000L);

    private boolean stopped;
    private long lastHeardNs;

    /** Creates a peer in its initial state. */
    public SrpMachine(Setup setup, SrpConfig config) {
        context = new SrpContext(setup, config);
        SrpConfig.Relay relay = config.relay();
        // Experiments with pure random forwarding configure plain relaying or no anti-entropy, and need feeders
        // disabled.
        boolean chooses = relay.sameCluster() && config.repair().antiEntropy();
        feeds = new FeederSelector(context.peers, new FeedEvents(), chooses ? relay.fanout() : 0, setup.indexed());
        pingHandler = new PingHandler(context, feeds, new LinkEvents());
        deliveries = new DeliveryQueue(context);
        natDetector = new NatTypeDetector(context, this::reachable);
        pingHandler.reflection(natDetector);
        bootstraps = new BootstrapDialer(context, pingHandler);
        Heartbeats heartbeats = pingHandler.heartbeats;
        multicast = new Multicast(context, heartbeats, feeds);
        traversal = new NatTraversal(context, pingHandler);
        joinHandler = new JoinHandler(context, pingHandler, multicast, traversal, bootstraps);
        announcer = new GroupAnnouncer(context, pingHandler, multicast);
        publishHandler = new PublishHandler(context, multicast, deliveries, new IntakeEvents());
        pushQueue = new SyncPushQueue(context, heartbeats);
        publisher = new Publisher(context, pingHandler, multicast, publishHandler, pushQueue);
        replication = new ReplicationTracker(context, pingHandler, publisher);
        cacheSync = new CacheSynchronizer(context, pingHandler, publisher, pushQueue, new ComparisonEvents());
        inquiry = new RotationInquiry(context, pingHandler, cacheSync, publishHandler, publisher, replication);
        replication.setCacheSync(cacheSync);
        queries = new QueryHandler(context, multicast, this::fetched);
        gaps = new GapRepair(context, pingHandler, publishHandler, cacheSync, queries);
        streams = new StreamPacketHandler(context);
    }

    /** Distributes the results of cache comparisons to the components. */
    private final class ComparisonEvents implements CacheSynchronizer.Listener {
        @Override
        public void compared(KnownPeer peer, CacheSummary theirs, CacheSummary ours) {
            replication.compared(peer, theirs, ours);
        }

        @Override
        public void holdsAllBut(KnownPeer peer, List<Bytes> lacking) {
            replication.holdsAllBut(peer, lacking);
        }

        @Override
        public void hasNothingNew(KnownPeer peer) {
            inquiry.hasNothingNew(peer);
        }
    }

    /** Distributes connection events to the components. */
    private final class LinkEvents implements PingHandler.Listener {
        @Override
        public void connected(KnownPeer peer) {
            bootstraps.connected(peer);
            traversal.connected(peer);
            joinHandler.connected(peer);
            announcer.connected(peer);
            natDetector.onCandidate();
            feeds.connected(peer);
            cacheSync.connected(peer);
            publisher.wake();
        }

        @Override
        public void disconnecting(KnownPeer peer) {
            announcer.disconnecting(peer);
        }

        @Override
        public void disconnected(KnownPeer peer) {
            traversal.disconnected(peer);
            feeds.disconnected(peer);
            if (peer.indexed) {
                bootstraps.retryAll();
            }
        }

        @Override
        public void displaced(KnownPeer peer) {
            joinHandler.onDisplaced(peer);
        }

        @Override
        public void refused(Bytes peerId) {
            traversal.refused(peerId);
        }

        @Override
        public void probeAnswered(Bytes peerId, Endpoint at, boolean sameCache) {
            bootstraps.prober.answered(peerId, at, sameCache);
        }

        @Override
        public void summaryHash(KnownPeer peer, Bytes hash) {
            cacheSync.summaryHash(peer, hash);
            replication.summaryHash(peer, hash);
        }

        @Override
        public void observedAddressChanged() {
            silence.wasReal();
            natDetector.start();
        }
    }

    @Override
    public void handle(DatagramInput<SrpCommand> input, Env<? super DatagramOutput<SrpEvent>> env) {
        if (stopped) {
            return;
        }
        context.enter(env);
        try {
            switch (input) {
                case DatagramInput.Received<SrpCommand>(int socket, Endpoint from, byte[] data) ->
                    receive(socket, from, data);
                case DatagramInput.SocketOpened<SrpCommand>(int socket, Endpoint local) -> opened(socket, local);
                case DatagramInput.SocketFailed<SrpCommand>(int socket, String reason) ->
                    traversal.pool().failed(socket);
                case DatagramInput.Tick<SrpCommand>() -> tick();
                case DatagramInput.Command<SrpCommand>(SrpCommand command) -> command(command);
            }
            context.drain();
            pingHandler.heartbeats.measure();
        } finally {
            context.leave();
        }
    }

    /** Returns whether an unvalidated datagram carries a message, which yields to keep-alives and congestion signals in an overload. */
    public static boolean hasLowPriority(byte[] datagram) {
        return SrpCodec.isMessage(datagram);
    }

    private void opened(int socket, Endpoint local) {
        switch (socket) {
            case MAIN -> {
                context.mainLocal = local;
                context.startedNs = context.now();
                lastHeardNs = context.now();
                if (context.setup.indexed()) {
                    context.natBits = NatType.UNRESTRICTED.bits();
                    context.publicEndpoint = local;
                    context.emit(new SrpEvent.Ready(NatType.UNRESTRICTED, local));
                }
                pingHandler.heartbeats.start();
                cacheSync.start();
                natDetector.start();
            }
            case PROBE -> context.probeLocal = local;
            default -> traversal.pool().opened(socket);
        }
    }

    private void command(SrpCommand command) {
        switch (command) {
            case SrpCommand.Restore(SrpState state) -> restore(state);
            case SrpCommand.AddBootstrap(Endpoint endpoint) -> bootstraps.add(endpoint);
            case SrpCommand.Join(ClusterKeys keys) -> join(keys);
            case SrpCommand.Leave(Bytes clusterId, Bytes subclusterId) -> {
                if (context.groups.leave(new GroupId(clusterId, subclusterId))) {
                    context.cache.markForeign(clusterId, subclusterId);
                    pingHandler.heartbeats.announceGroups();
                }
            }
            case SrpCommand.Publish publish -> publish(publish);
            case SrpCommand.Confirm(long token) -> replication.watch(token);
            case SrpCommand.Stream stream -> streams.send(stream, /* awaited= */ false);
            case SrpCommand.AwaitedStream awaited -> streams.send(awaited.stream(), /* awaited= */ true);
            case SrpCommand.Query query -> queries.query(query);
            case SrpCommand.Fetch(Bytes packetId) -> gaps.fetch(packetId);
            case SrpCommand.Answer answer -> queries.respond(answer);
            case SrpCommand.Reconnect() -> reconnect();
            case SrpCommand.Moved() -> pingHandler.heartbeats.announceAddress();
            case SrpCommand.Mapped(Endpoint outer) -> natDetector.mapped(outer);
            case SrpCommand.Stop() -> {
                publishHandler.checkClock();
                deliveries.finish();
                publisher.finish();
                context.flush();
                pingHandler.heartbeats.announceShutdown();
                context.flush();
                stopped = true;
            }
        }
    }

    private void restore(SrpState state) {
        announcer.restoreClock(state.clock());
        publishHandler.restore(state.packets());
        bootstraps.restore(state.peers());
    }

    private void join(ClusterKeys keys) {
        if (context.groups.join(keys)) {
            context.cache.markOwn(keys.clusterId(), keys.subclusterId());
            context.rotations.joined(JoinedGroups.idOf(keys));
            publishHandler.deliverCached(keys);
            pingHandler.memberships.joined(JoinedGroups.idOf(keys));
            pingHandler.heartbeats.announceGroups();
            announcer.joined(JoinedGroups.idOf(keys));
        }
    }

    private void publish(SrpCommand.Publish command) {
        List<Bytes> ids = publisher.publish(command);
        if (ids == null) {
            return;
        }
        replication.published(command.token(), ids, PacketLifetime.ns(PacketLifetime.granted(command.ttlMs())));
        cacheSync.active();
        if (command.confirm()) {
            replication.watch(command.token());
        }
    }

    private void reconnect() {
        pingHandler.reset();
        traversal.reset();
        cacheSync.reset();
        queries.reset();
        if (!context.setup.indexed()) {
            context.natBits = 0;
            context.publicEndpoint = null;
        }
        bootstraps.retryAll();
        natDetector.restart();
    }

    private void reachable(int natBits, Endpoint endpoint) {
        boolean changed = natBits != context.natBits || !endpoint.equals(context.publicEndpoint);
        context.natBits = natBits;
        context.publicEndpoint = endpoint;
        if (changed) {
            NatType type = NatType.of(natBits);
            context.emit(new SrpEvent.Ready(type == null ? NatType.ENDPOINT_RESTRICTED : type, endpoint));
            pingHandler.announce();
            announcer.reachable();
            publisher.wake();
            feeds.choose();
            cacheSync.ready();
        }
    }

    private void receive(int socket, Endpoint from, byte[] data) {
        SrpPacket packet = admit(socket, from, data);
        if (packet == null) {
            return;
        }
        KnownPeer sender = context.peers.at(from);
        lastHeardNs = context.now();
        silence.heard(lastHeardNs);
        inquiry.heard();
        if (sender != null && sender.direct()) {
            sender.received++;
            pingHandler.alive(sender, context.now());
            publisher.heard();
        }
        dispatch(socket, from, sender, packet);
    }

    /**
     * Returns the packet in a datagram, or null after counting a rejection. It rejects datagrams that are malformed, of another
     * version, above their sender's rate or on a surplus path (§1, §6, §11).
     */
    private @Nullable SrpPacket admit(int socket, Endpoint from, byte[] data) {
        context.counters.received(data.length);
        context.budget.received(from, data.length, context.now());
        return switch (SrpCodec.decode(data)) {
            case SrpCodec.Decoded.Ok(SrpPacket packet, int consumed) ->
                isAcceptable(socket, from, packet) ? packet : null;
            case SrpCodec.Decoded.Refused(SrpRejection reason, String detail) -> {
                context.reject(reason, detail);
                if (reason == SrpRejection.PORT_OPENER) {
                    traversal.onPortOpener(socket, from);
                }
                yield null;
            }
        };
    }

    private boolean isAcceptable(int socket, Endpoint from, SrpPacket packet) {
        if (packet.version() != SrpPacket.VERSION) {
            context.reject(SrpRejection.BAD_VERSION, "version " + packet.version());
            return false;
        }
        KnownPeer sender = context.peers.at(from);
        boolean connected = sender != null && sender.direct();
        boolean spreads = packet.type() == SrpType.PUBLISH || packet.type() == SrpType.JOIN;
        if (!context.rates.take(from, connected, spreads, context.now())) {
            context.reject(SrpRejection.RATE, from.toString());
            context.reached(SrpLimit.RECEIVE_RATE, context.rates.perSecond(connected, spreads));
            return false;
        }
        context.counters.received(packet.type());
        if ((packet.type() == SrpType.PING || packet.type() == SrpType.PONG) && !traversal.isOnPath(socket, from)) {
            context.reject(SrpRejection.DUPLICATE, "path");
            return false;
        }
        return true;
    }

    private void dispatch(int socket, Endpoint from, @Nullable KnownPeer sender, SrpPacket packet) {
        if (!context.ready() && packet.type() != SrpType.PING && packet.type() != SrpType.PONG) {
            context.reject(SrpRejection.NOT_READY);
            return;
        }
        switch (packet.type()) {
            case PUBLISH -> onPublish(from, sender, packet);
            case STREAM -> streams.onStream(from, packet);
            case SYNC -> onSync(from, sender, packet);
            case QUERY -> queries.onQuery(socket, from, packet);
            case PING, PONG, INTRO, JOIN -> {
                switch (SrpCodec.body(packet)) {
                    case SrpBodies.Parsed.Ok(SrpBody body) -> body(socket, from, packet, body);
                    case SrpBodies.Parsed.Refused(String detail) -> context.reject(SrpRejection.BAD_BODY, detail);
                    case SrpBodies.Parsed.Unready() -> context.reject(SrpRejection.NOT_READY, "join");
                }
            }
        }
    }

    private void onPublish(Endpoint from, @Nullable KnownPeer sender, SrpPacket packet) {
        boolean marked = packet.usr4().equals(SyncPushQueue.MARK);
        // Reference peers do not mark pushed packets, so they are recognized by their arrival soon after a summary.
        boolean live = !marked && (sender == null || sender.starling || !cacheSync.awaits(sender));
        if (marked && sender != null) {
            cacheSync.received(sender);
        }
        publishHandler.onPublish(
                marked ? packet.with().usr4(SrpPacket.UNSET).build() : packet, new PacketOrigin(from, live));
    }

    /** Passes on a SYNC packet, which is a summary or a note that begins with the token issued to its sender (§18). */
    private void onSync(Endpoint from, @Nullable KnownPeer sender, SrpPacket packet) {
        if (sender == null || !sender.direct()) {
            context.reject(SrpRejection.UNKNOWN_PEER, "sync");
        } else if (!packet.usr3().equals(SyncNote.MARK)) {
            cacheSync.onSummary(sender, packet);
        } else if (SyncNote.tokenOf(packet.message()) != pingHandler.extensions.tokenFor(from)) {
            context.reject(SrpRejection.UNSOLICITED, "note without its token");
        } else {
            onNote(sender, SyncNote.decode(packet.message()));
        }
    }

    private void onNote(KnownPeer sender, @Nullable SyncNote note) {
        switch (note) {
            case null -> context.reject(SrpRejection.BAD_BODY, "note");
            case SyncNote.FeedRequest(boolean on) -> {
                if (feeds.feed(sender, on)) {
                    context.send(sender, new SyncNote.FeedConfirmation(), SendClass.CONTROL);
                }
            }
            case SyncNote.FeedConfirmation() -> feeds.agreed(sender);
            case SyncNote.Probe probe -> cacheSync.onProbe(sender, probe);
            case SyncNote.Symbols symbols -> cacheSync.sketches.onSymbols(sender, symbols);
            case SyncNote.MoreSymbols more -> cacheSync.sketches.onMore(sender, more);
            case SyncNote.Want want -> cacheSync.sketches.onWant(sender, want);
            case SyncNote.GroupsRequest request -> {
                if (!pingHandler.memberships.lists.onRequest(sender, request)) {
                    context.reject(SrpRejection.UNKNOWN_PEER, "groups");
                }
            }
            case SyncNote.Groups page -> {
                if (!pingHandler.memberships.lists.onPage(sender, page)) {
                    context.reject(SrpRejection.UNSOLICITED, "groups");
                }
            }
        }
    }

    private void body(int socket, Endpoint from, SrpPacket packet, SrpBody body) {
        switch (body) {
            case SrpBody.Ping ping -> pingHandler.onPing(socket, from, packet, ping);
            case SrpBody.Pong pong -> pingHandler.onPong(socket, from, packet, pong);
            case SrpBody.Intro intro -> joinHandler.onIntro(from, packet, intro);
            case SrpBody.Join join -> joinHandler.onJoin(socket, from, packet, join);
            case SrpBody.QueryRequest question -> context.reject(SrpRejection.BAD_BODY, "question");
        }
    }

    /** Distributes the events about incoming packets to the components. */
    private final class IntakeEvents implements PublishHandler.Listener {
        @Override
        public void accepted(SrpPacket packet, PacketOrigin origin) {
            KnownPeer sender = sender(origin);
            if (origin.live()) {
                feeds.onFirstCopy(packet.packetId(), sender);
            } else {
                inquiry.gained();
            }
            // Only a publisher sends to peers that did not ask; any other such sender has found the packet missing
            // here.
            if (sender != null && (!origin.live() || packet.hops() > 1)) {
                feeds.onRepairedBy(sender);
            }
            cacheSync.accepted(origin.live(), feeds.hasEnoughFeeders() && !context.peers.anyWithoutFeeders());
            gaps.onPacket(packet, origin);
        }

        @Override
        public void duplicate(SrpPacket packet, PacketOrigin origin) {
            feeds.onCopy(packet.packetId(), sender(origin));
            replication.echoed(packet, sender(origin));
        }

        @Override
        public void removed(List<Bytes> packetIds, boolean expired) {
            packetIds.forEach(id -> replication.removed(id, expired));
        }

        private @Nullable KnownPeer sender(PacketOrigin origin) {
            Endpoint from = origin.from();
            return from == null ? null : context.peers.at(from);
        }

        @Override
        public void buffered(SrpPacket packet, PacketOrigin origin) {
            gaps.onPacket(packet, origin);
        }
    }

    /** Connects the feeder selection to this peer. */
    private final class FeedEvents implements FeederSelector.Environment {
        @Override
        public long now() {
            return context.now();
        }

        @Override
        public RandomGenerator random() {
            return context.random();
        }

        @Override
        public boolean alive(KnownPeer peer) {
            // A peer drops notes until it knows its own reachability, and that includes this peer.
            return context.ready() && pingHandler.alive(peer);
        }

        @Override
        public void requestFeed(KnownPeer peer, boolean feeder) {
            context.send(peer, new SyncNote.FeedRequest(feeder), SendClass.CONTROL);
        }

        @Override
        public void watched(int missing) {
            cacheSync.missed(missing);
        }

        @Override
        public void replacementConfirmed(KnownPeer peer) {
            cacheSync.begin(peer);
        }
    }

    private void fetched(SrpPacket packet, Endpoint from) {
        publishHandler.onPublish(packet, new PacketOrigin(from, false));
    }

    private void tick() {
        if (context.now() - lastHeardNs > context.config.timers().keepalive() && natDetector.idle()) {
            // Nothing has arrived for a whole tick, so the network may have changed.
            lastHeardNs = context.now();
            bootstraps.retryAll();
            natDetector.start();
        }
        if (silence.begins(context.now())) {
            pingHandler.heartbeats.announceAddress();
        }
        bootstraps.tick();
        if (pingHandler.heartbeats.tick()) {
            joinHandler.expire();
            bootstraps.prober.tick();
            feeds.choose();
        }
        feeds.tick();
        natDetector.tick();
        traversal.tick();
        announcer.tick();
        publishHandler.checkClock();
        if (context.cache.nextExpiryNs() <= context.now()) {
            publishHandler.expire();
        }
        inquiry.tick(!deliveries.isEmpty());
        publisher.tick();
        replication.tick();
        cacheSync.tick();
        pushQueue.tick();
        gaps.tick();
        deliveries.tick();
    }

    @Override
    public long deadlineNs() {
        if (stopped) {
            return Env.NEVER;
        }
        long next = Math.min(context.queue.nextNs(), context.cache.nextExpiryNs());
        next = Math.min(next, Math.min(bootstraps.deadlineNs(), pingHandler.heartbeats.deadlineNs()));
        next = Math.min(next, Math.min(silence.deadlineNs(), Math.min(feeds.deadlineNs(), deliveries.deadlineNs())));
        next = Math.min(next, Math.min(natDetector.deadlineNs(), traversal.deadlineNs()));
        next = Math.min(next, Math.min(announcer.deadlineNs(), publisher.deadlineNs()));
        next = Math.min(next, Math.min(replication.deadlineNs(), cacheSync.deadlineNs()));
        next = Math.min(next, Math.min(publishHandler.deadlineNs(), inquiry.deadlineNs()));
        return Math.min(next, Math.min(pushQueue.deadlineNs(), gaps.deadlineNs()));
    }

    /** Returns the number of packets that a published message takes. */
    public static int packetsOf(ClusterKeys keys, int messageBytes) {
        return Publisher.packetsOf(keys, messageBytes);
    }

    /**
     * Returns the limit for {@link #unsentPackets}. They leave a quarter of the cache to the packets that were just sent,
     * which may still need repair.
     */
    public static int unsentPacketsMax(SrpConfig config) {
        return (int) Math.min(Publisher.OUTBOX_MAX, config.limits().cacheBytes() / 4 * 3 / SrpPacket.DATAGRAM_MAX);
    }

    /** Returns the size of the largest query of a group, in bytes. */
    public static int queryBytesMax(ClusterKeys keys) {
        return QueryHandler.bytesMax(keys);
    }

    /** Returns the counters sorted by name: datagrams by type, bytes, and rejections by reason. */
    public SortedMap<String, Long> counters() {
        return context.counters.snapshot();
    }

    /** Returns the limits that have caused a refusal, an eviction or a loss since the last call, for the driver to report. */
    public List<SrpLimit.Reached> takeLimitsReached() {
        return context.counters.takeLimits();
    }

    /** Returns the connected peers, sorted by id. */
    public List<Link> links() {
        return context.links();
    }

    /** Returns the number of connected peers. */
    public int linkCount() {
        return context.peers.connected();
    }

    /** Returns the connected peer with this id, if there is one. */
    public Optional<Link> link(Bytes peerId) {
        KnownPeer peer = context.peers.get(peerId);
        return peer != null && peer.connected() ? Optional.of(SrpContext.linkOf(peer)) : Optional.empty();
    }

    /** Returns the id of the known peer at this endpoint, whether or not it is connected. */
    public Optional<Bytes> idAt(Endpoint endpoint) {
        KnownPeer peer = context.peers.at(endpoint);
        return peer == null ? Optional.empty() : Optional.of(peer.id);
    }

    /**
     * Returns the sorted ids of the connected peers in any group with this subcluster id, regardless of the cluster.
     */
    public List<Bytes> members(Bytes subclusterId) {
        return context.members(subclusterId);
    }

    /**
     * Returns the sorted ids of the connected peers in a group. A peer that has left is removed with its next
     * heartbeat.
     */
    public List<Bytes> members(Bytes clusterId, Bytes subclusterId) {
        GroupId group = new GroupId(clusterId, subclusterId);
        return context.peers.ids(peer -> peer.isIn(group));
    }

    /**
     * Converts a packet that was just stored to its persistent form for {@link SrpCommand.Restore}. Its ttl becomes an
     * absolute expiry time, so that the time between two runs counts against its lifetime.
     */
    public SrpPacket forStore(SrpPacket stored) {
        return stored.with()
                .ttlMs(PacketLifetime.stored(stored.ttlMs(), context.storedAtMs))
                .build();
    }

    /** Decrypts a completely cached message of a joined group, whether or not it was delivered before. */
    public Optional<SrpEvent.Delivered> read(Bytes packetId) {
        return Optional.ofNullable(publishHandler.read(packetId));
    }

    /**
     * Returns the ids of the messages that are present but will not be delivered from now on, because they were already
     * delivered, were published by this peer, or come from an earlier run.
     */
    public List<Bytes> past() {
        return publishHandler.past();
    }

    /**
     * Tells other peers that the driver stores the packets, and holds each summary back until they are durable. Call it before the
     * first input.
     */
    public void announceStore() {
        context.hasStore = true;
    }

    /**
     * Holds the packets of a group after each start and outage, until this peer has got what its neighbours have cached (§19). The driver
     * must call {@link #rotated} for a rotation before it gives the machine the next input.
     */
    public void expectRotation(Bytes clusterId, Bytes subclusterId) {
        context.rotations.watch(new GroupId(clusterId, subclusterId));
    }

    /**
     * Withdraws this peer's held messages of a group whose key was rotated, and refuses further ones.
     *
     * @param rotationEvent the name of the event that may still be published there
     */
    public void rotated(Bytes clusterId, Bytes subclusterId, String rotationEvent) {
        context.rotations.rotated(new GroupId(clusterId, subclusterId), rotationEvent);
    }

    /** Marks restored packets as unread, so that they are delivered when their groups are joined. */
    public void unread(Set<Bytes> packetIds) {
        publishHandler.unread(packetIds);
    }

    /** Refuses the packets of messages that an earlier run has read and removed, which neighbours may still hold. */
    public void refuse(Collection<Bytes> packetIds) {
        publishHandler.refuse(packetIds);
    }

    /** Returns whether a packet is in the cache. */
    public boolean isCached(Bytes packetId) {
        return context.cache.contains(packetId);
    }

    /** Returns whether a packet is in the cache, or has left it so recently that a copy would be refused. */
    public boolean knows(Bytes packetId) {
        return publishHandler.knows(packetId);
    }

    /** Returns whether a connected peer has proven that its id is the hash of its key. */
    public boolean isProven(Bytes peerId) {
        KnownPeer peer = context.peers.get(peerId);
        return peer != null && peer.proof != IdentityProof.NONE;
    }

    /** Returns the state to persist for the next run, without the packets. */
    public SrpState state() {
        return new SrpState(bootstraps.peersToPersist(), List.of(), announcer.clock());
    }

    /** Returns whether the local NAT type and public endpoint are known. */
    public boolean ready() {
        return context.ready();
    }

    /** Returns the number of this peer's publications that no other peer is known to hold. */
    public int unconfirmedPublications() {
        return replication.unconfirmed();
    }

    /** Returns the number of this peer's packets that wait for a connection or for send capacity. */
    public int unsentPackets() {
        return publisher.unsent();
    }

    /** Selects the next unconfirmed publications, and returns their tokens for {@link SrpCommand.Confirm}. */
    public List<Long> nextToConfirm() {
        return replication.nextToConfirm();
    }

    /** Returns the number of cached packets. */
    public int cachePackets() {
        return context.cache.packets();
    }

    /** Returns the encoded size of the cached packets in bytes. */
    public long cacheBytes() {
        return context.cache.bytes();
    }
}
