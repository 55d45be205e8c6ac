package dev.starling.internal.libp2p.kad;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.Deadlines;
import dev.starling.internal.libp2p.kad.value.Validators;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadRecord;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One Kademlia DHT node. It maintains a routing table, responds to requests and runs the application's queries. It
 * responds to every request that it is given; the driver decides whether to advertise server mode.
 */
public final class KadMachine implements Machine<KadInput, KadOutput> {
    private enum Timer {
        REFRESH,
        ANNOUNCE,
        REPUBLISH,
        RESTORE,
        MEET_AGAIN
    }

    /** The maximum number of buckets per refresh. Deeper buckets hold few peers, which the self-lookup finds. */
    private static final int REFRESHED_BUCKETS_MAX = 15;

    /**
     * The number of buckets that are refreshed with a random key. Finding a key in each further bucket takes twice as
     * many hashes.
     */
    private static final int MEASURED_BUCKETS = 8;

    /** The delay between the first responses and the bootstrap lookup, which gives more peers time to respond. */
    private static final long JOIN_NS = SECOND / 5;
    /** The initial delay before lost peers are contacted again. It doubles with each attempt. */
    private static final long RECONNECT_NS = 10 * SECOND;

    /** With at most this many servers, a few restarts can erase all copies of a record long before it is republished. */
    private static final int FEW_SERVERS = 3;

    /** The delay between a connection to one of few servers and the republication. It also limits the rate. */
    private static final long RESTORE_NS = 30 * SECOND;

    /** The minimum interval between two self-lookups for new addresses. */
    private static final long ANNOUNCE_NS = 10 * SECOND;

    private final PeerId self;
    private final KadConfig config;
    private final Validators validators;
    private final Predicate<Multiaddr> mayBeDialed;
    private final RoutingTable table;
    private final ValueStore values;
    private final ProviderStore providers;
    private final RequestHandler requestHandler;
    private final NetworkSizeEstimator size;
    private final PendingRequests requests;
    private final NodeContext context = new NodeContext();
    private final Map<Long, Query> queries = new LinkedHashMap<>();
    private final OwnRecords published = new OwnRecords();
    /** The queued maintenance queries, which run one at a time. */
    private final Deque<Runnable> maintenanceQueue = new ArrayDeque<>();

    private final Runnable selfLookup = this::lookUpSelf;

    /**
     * The peers that were evicted while the table was nearly empty. The cause may have been an outage of our own
     * network.
     */
    private final Set<KadPeer> lost = new LinkedHashSet<>();

    /**
     * The time of the first refresh. Until the next one, only the self-lookup runs, because many nodes are short-lived.
     */
    private long joinedNs = Env.NEVER;

    private long nextAnnouncementNs;
    private long reconnectBackoffNs = RECONNECT_NS;
    private @Nullable Query maintenanceQuery;
    private final Deadlines<Timer> timers = new Deadlines<>(Timer.class);
    private List<Multiaddr> addresses = List.of();
    private @Nullable Env<? super KadOutput> env;

    /**
     * Creates a node with an empty routing table.
     *
     * @param mayBeDialed selects the addresses that this node may dial and pass on to other peers
     * @param counted selects the IP addresses whose networks are subject to the diversity limits of the routing table
     */
    public KadMachine(
            PeerId self,
            KadConfig config,
            Validators validators,
            Predicate<Multiaddr> mayBeDialed,
            Predicate<IpAddress> counted) {
        this.self = self;
        this.config = config;
        this.validators = validators;
        this.mayBeDialed = mayBeDialed;
        KadKey selfKey = KadKey.of(self.bytes());
        table = new RoutingTable(selfKey, config, counted);
        values = new ValueStore(selfKey, config.store());
        providers = new ProviderStore(selfKey, config.store(), config.table().tablePeersPerNetwork());
        requestHandler = new RequestHandler(table, values, providers, validators, config, this::reachable, counted);
        size = new NetworkSizeEstimator(config.bucketSize());
        requests = new PendingRequests(config.lookup().slowRequestNs());
    }

    @Override
    public long deadlineNs() {
        long next = Math.min(timers.nextNs(), requests.deadlineNs());
        for (Query query : queries.values()) {
            next = Math.min(next, query.deadlineNs());
        }
        Query maintenance = maintenanceQuery;
        return maintenance == null ? next : Math.min(next, maintenance.deadlineNs());
    }

    @Override
    public void handle(KadInput input, Env<? super KadOutput> given) {
        env = given;
        try {
            handle(input);
            advance();
        } finally {
            env = null;
        }
    }

    /**
     * Merges this node's view with a part of the network that has been unreachable. It looks up its neighbourhood, and republishes the
     * records that only its own part has received.
     *
     * @param sinceNs the time from which the other part may have been unreachable
     */
    public void rejoin(long sinceNs, Env<? super KadOutput> given) {
        long nowNs = given.nowNs();
        timers.setNoLaterThan(Timer.ANNOUNCE, nowNs);
        for (OwnRecords.Published one : published.all()) {
            if (one.atNs() != Env.NEVER && one.atNs() - config.republishNs() >= sinceNs) {
                publish(one.command(), nowNs);
            }
        }
        handle(new KadInput.Tick(), given);
    }

    private void handle(KadInput input) {
        switch (input) {
            case KadInput.Reached(List<Multiaddr> now) -> setAddresses(now);
            case KadInput.Known(List<KadPeer> peers) -> known(context.usable(peers));
            case KadInput.Kept(List<Left> left) ->
                left.forEach(one ->
                        requestHandler.restore(one, config.store().recordTtlNs(), env().nowNs(), env().epochMs()));
            case KadInput.Serves(KadPeer peer, Optional<IpAddress> seenAt) -> onServerAnnounced(peer, seenAt);
            case KadInput.ServesNoMore(KadPeer peer) -> table.remove(peer);
            case KadInput.Asked asked -> onRequest(asked);
            case KadInput.Answered(long ask, Optional<IpAddress> seenAt, Optional<KadMessage> answer) ->
                onResponse(ask, seenAt, answer);
            case KadInput.Unanswered(long ask) -> onRequestFailed(ask);
            case KadInput.Begin(long queryId, KadWish command) -> begin(queryId, command);
            case KadInput.GiveUp(long queryId) -> {
                Query given = queries.remove(queryId);
                if (given != null) {
                    given.cancel();
                }
            }
            case KadInput.Withdraw(KadWish command) -> {
                published.remove(command);
                providers.remove(KadKey.of(OwnRecords.keyOf(command)), self);
            }
            case KadInput.Tick() -> tick();
        }
    }

    private Env<? super KadOutput> env() {
        Env<? super KadOutput> present = env;
        if (present == null) {
            throw new IllegalStateException("the environment is available only inside handle()");
        }
        return present;
    }

    private void advance() {
        queries.values().removeIf(Query::isFinished);
        while ((maintenanceQuery == null || maintenanceQuery.isFinished()) && !maintenanceQueue.isEmpty()) {
            maintenanceQuery = null;
            maintenanceQueue.remove().run();
        }
        if (maintenanceQuery != null && maintenanceQuery.isFinished()) {
            maintenanceQuery = null;
        }
    }

    // ---- routing table

    /** Other peers ask the nodes closest to this one for its addresses. A self-lookup connects to those, and identify then informs them. */
    private void setAddresses(List<Multiaddr> now) {
        if (joinedNs != Env.NEVER && !addresses.containsAll(now)) {
            timers.setNoLaterThan(Timer.ANNOUNCE, Math.max(nextAnnouncementNs, env().nowNs() + JOIN_NS));
        }
        addresses = List.copyOf(now);
    }

    private KadPeer reachable(KadPeer peer) {
        for (Multiaddr address : peer.addresses()) {
            if (!mayBeDialed.test(address)) {
                return new KadPeer(
                        peer.id(), peer.addresses().stream().filter(mayBeDialed).toList());
            }
        }
        return peer;
    }

    /** Probes a peer that advertises server mode. Only peers that respond enter the routing table. */
    private void onServerAnnounced(KadPeer peer, Optional<IpAddress> seenAt) {
        KadPeer usable = reachable(peer);
        if (usable.addresses().isEmpty() || peer.id().equals(self)) {
            return;
        }
        table.updateAddresses(usable);
        if (!published.isEmpty() && table.size() <= FEW_SERVERS) {
            // The server may be new, or may have restarted without its records.
            timers.setNoLaterThan(Timer.RESTORE, env().nowNs() + RESTORE_NS);
        }
        if (table.wouldAdmit(usable, seenAt)) {
            // A lookup may insert the peer in the meantime with second-hand addresses, so they are updated afterwards.
            probe(List.of(usable), () -> {
                table.updateAddresses(usable);
                if (table.size() == 0) {
                    markLost(usable);
                }
            });
        }
    }

    /** Probes the given peers. If none responds, the local network may not be up yet, so they are retried later. */
    private void known(List<KadPeer> peers) {
        probe(peers, () -> {
            if (table.size() == 0) {
                peers.forEach(this::markLost);
            }
        });
    }

    private void probe(List<KadPeer> peers) {
        probe(peers, () -> {});
    }

    private void probe(List<KadPeer> peers, Runnable then) {
        KadMessage request = KadMessage.about(KadMessage.Type.FIND_NODE, self.bytes());
        new RequestBatch(context, peers, peer -> Optional.of(request), (from, answer, depth) -> false, then).begin();
    }

    private void onResponse(long number, Optional<IpAddress> seenAt, Optional<KadMessage> answer) {
        PendingRequests.Request ask = requests.take(number);
        if (ask == null) {
            return;
        }
        lost.remove(ask.peer());
        if (table.onSeen(ask.peer(), seenAt, env().nowNs()) && table.size() <= config.bucketSize()) {
            timers.setNoLaterThan(Timer.REFRESH, env().nowNs() + JOIN_NS);
        }
        ask.callback().onResponse(ask.peer(), answer);
    }

    private void onRequestFailed(long number) {
        PendingRequests.Request ask = requests.take(number);
        if (ask != null) {
            // A missing response is how a peer rejects PUT_VALUE. That peer has just responded to the lookup, so it is
            // not evicted.
            if (ask.type() != KadMessage.Type.PUT_VALUE
                    && table.onFailure(ask.peer())
                    && table.size() < config.bucketSize()) {
                markLost(ask.peer());
            }
            ask.callback().onFailure(ask.peer());
        }
    }

    private void markLost(KadPeer peer) {
        lost.add(peer);
        if (lost.size() > config.bucketSize()) {
            lost.remove(lost.iterator().next());
        }
        reconnectBackoffNs = RECONNECT_NS;
        timers.setNoLaterThan(Timer.MEET_AGAIN, env().nowNs() + reconnectBackoffNs);
    }

    private void reconnect(long nowNs) {
        if (!lost.isEmpty() && table.size() < config.bucketSize()) {
            probe(List.copyOf(lost));
            reconnectBackoffNs = Math.min(2 * reconnectBackoffNs, config.refreshNs());
            timers.set(Timer.MEET_AGAIN, nowNs + reconnectBackoffNs);
        } else {
            lost.clear();
        }
    }

    // ---- inbound requests

    private void onRequest(KadInput.Asked asked) {
        long evictions = values.evictions + providers.evictions;
        try {
            Optional<KadMessage> answer = requestHandler.handle(
                    asked, selfPeer(), env().nowNs(), env().epochMs(), left -> env().out(new KadOutput.Keep(left)));
            env().out(
                            answer.isPresent()
                                    ? new KadOutput.Answer(asked.token(), answer.get())
                                    : new KadOutput.NoAnswer(asked.token(), /* refused= */ false));
        } catch (RequestHandler.RejectedRequestException refused) {
            env().out(new KadOutput.Count("kad-refused-" + refused.getMessage()));
            env().out(new KadOutput.NoAnswer(asked.token(), /* refused= */ true));
        }
        for (long i = evictions; i < values.evictions + providers.evictions; i++) {
            env().out(new KadOutput.Count("kad-evicted"));
        }
    }

    private KadPeer selfPeer() {
        return new KadPeer(self, addresses);
    }

    // ---- queries

    private void begin(long number, KadWish command) {
        Consumer<DhtEvent> events = event -> env().out(new KadOutput.Tell(number, event));
        size.discardOutdated(table.size());
        try {
            Query query = new Query(context, targetOf(command), events);
            queries.put(number, query);
            query.begin(selfPeer(), List.of());
        } catch (IllegalArgumentException invalid) {
            events.accept(new DhtEvent.Failed(DhtEvent.Reason.INVALID, String.valueOf(invalid.getMessage())));
        }
    }

    private QueryTarget targetOf(KadWish command) {
        return switch (command) {
            case KadWish.FindPeer(PeerId peer) -> new FindPeerTarget(peer, context::usable);
            case KadWish.Provide(Bytes multihash) -> {
                checkKey(multihash, RequestHandler.MULTIHASH_BYTES_MAX);
                publish(command);
                providers.add(multihash, selfPeer(), Optional.empty(), env().nowNs());
                yield new ClosestPeersTarget(multihash, Optional.of(KadMessage.provide(multihash, selfPeer())));
            }
            case KadWish.FindProviders(Bytes multihash, int enough) -> {
                checkKey(multihash, RequestHandler.MULTIHASH_BYTES_MAX);
                yield enough == KadWish.FindProviders.ALL
                        ? new AllProvidersTarget(multihash, self, this::reachable)
                        : new LimitedProvidersTarget(multihash, enough, self, this::reachable);
            }
            case KadWish.Put(Bytes key, Bytes value) -> {
                checkKey(key, KadCodec.KEY_BYTES_MAX);
                validators.check(key, value, env().epochMs());
                publish(command);
                String now = Instant.ofEpochMilli(env().epochMs()).toString();
                if (requestHandler
                        .validValue(key, env().nowNs(), env().epochMs())
                        .filter(held -> validators.isBetter(key, held, value))
                        .isEmpty()) {
                    values.put(new KadRecord(key, value, now), self, env().nowNs());
                }
                yield new ClosestPeersTarget(key, Optional.of(KadMessage.put(key, value)));
            }
            case KadWish.Get(Bytes key, int enough) ->
                new GetValueTarget(checkKey(key, KadCodec.KEY_BYTES_MAX), enough, validators, env().epochMs());
            case KadWish.Closest(Bytes key) ->
                new ClosestPeersTarget(checkKey(key, KadCodec.KEY_BYTES_MAX), Optional.empty());
        };
    }

    /** Checks the key length. Other nodes would not respond to an invalid key, and would then be treated as offline. */
    private static Bytes checkKey(Bytes key, int bytesMax) {
        if (key.isEmpty() || key.length() > bytesMax) {
            throw new IllegalArgumentException(
                    "the key must have 1 to " + bytesMax + " bytes, not " + key.length() + "; use a hash of it");
        }
        return key;
    }

    /** Schedules a record for republishing, because the nodes that store it may leave and closer ones may join. */
    private void publish(KadWish command) {
        publish(command, env().nowNs() + config.republishNs());
    }

    private void publish(KadWish command, long atNs) {
        published.put(command, atNs);
        timers.setNoLaterThan(Timer.REPUBLISH, atNs);
    }

    // ---- maintenance

    private void tick() {
        long nowNs = env().nowNs();
        requests.tick(nowNs);
        List.copyOf(queries.values()).stream()
                .filter(query -> query.deadlineNs() <= nowNs)
                .forEach(Query::expire);
        Query maintenance = maintenanceQuery;
        if (maintenance != null && maintenance.deadlineNs() <= nowNs) {
            maintenance.expire();
        }
        if (timers.pollExpired(Timer.REFRESH, nowNs)) {
            refresh(nowNs);
        }
        if (timers.pollExpired(Timer.ANNOUNCE, nowNs)) {
            nextAnnouncementNs = nowNs + ANNOUNCE_NS;
            maintenanceQueue.addFirst(() -> lookUp(self.bytes(), closest -> {}));
        }
        if (timers.pollExpired(Timer.RESTORE, nowNs) && table.size() <= FEW_SERVERS) {
            if (maintenanceQueue.isEmpty()) {
                published
                        .all()
                        .forEach(one -> maintenanceQueue.add(
                                () -> published.republishEarly(one, () -> republishRecord(one.command()))));
            } else {
                timers.set(Timer.RESTORE, nowNs + RESTORE_NS);
            }
        }
        if (timers.pollExpired(Timer.REPUBLISH, nowNs)) {
            republish(nowNs);
        }
        if (timers.pollExpired(Timer.MEET_AGAIN, nowNs)) {
            reconnect(nowNs);
        }
    }

    private void refresh(long nowNs) {
        timers.set(Timer.REFRESH, nowNs + config.refreshNs());
        requestHandler.sweep(nowNs);
        long sinceNs = nowNs - config.refreshNs();
        joinedNs = Math.min(joinedNs, nowNs);
        probe(table.notSeenSince(sinceNs));
        if (maintenanceQueue.isEmpty() && joinedNs <= sinceNs) {
            maintenanceQueue.add(() -> table.takeStaleBuckets(sinceNs, nowNs).stream()
                    .limit(REFRESHED_BUCKETS_MAX)
                    .forEach(bucket -> maintenanceQueue.add(() -> refreshBucket(bucket))));
        }
        // Servers soon forget the addresses of a client, so this must not wait behind many records that are
        // republished.
        if (!maintenanceQueue.contains(selfLookup)) {
            maintenanceQueue.addFirst(selfLookup);
        }
    }

    private void lookUpSelf() {
        lookUp(self.bytes(), closest -> table.onSelfLookup(closest, env().nowNs()));
    }

    /**
     * Refreshes a bucket by looking up an unpredictable key. Generating such a key for a deep bucket takes too long, so
     * the id of one of its peers is used instead.
     */
    private void refreshBucket(int bucket) {
        Optional<KadPeer> randomPeer =
                bucket < MEASURED_BUCKETS ? Optional.empty() : table.randomPeer(bucket, env().random());
        if (randomPeer.isPresent()) {
            lookUp(randomPeer.get().id().bytes(), closest -> {});
        } else {
            Bytes key = NetworkSizeEstimator.idNear(KadKey.of(self.bytes()), bucket, env().random());
            lookUp(key, closest -> size.addSample(KadKey.of(key), closest));
        }
    }

    private void lookUp(Bytes key, Consumer<List<KadPeer>> then) {
        Query query = new Query(context, new ClosestPeersTarget(key, Optional.empty()), event -> {
            if (event instanceof DhtEvent.Done(List<KadPeer> closest, int asked)) {
                then.accept(closest);
            }
        });
        maintenanceQuery = query;
        query.begin(selfPeer(), List.of());
    }

    private void republish(long nowNs) {
        for (OwnRecords.Published one : published.all()) {
            if (one.atNs() <= nowNs) {
                // The record is queued only once, however many other records become due in the meantime.
                published.put(one.command(), Env.NEVER);
                maintenanceQueue.add(() -> republishRecord(one.command()));
            } else {
                timers.setNoLaterThan(Timer.REPUBLISH, one.atNs());
            }
        }
    }

    private void republishRecord(KadWish command) {
        if (!published.contains(command)) {
            return;
        }
        try {
            maintenanceQuery = new Query(context, targetOf(command), event -> {
                if (event instanceof DhtEvent.Failed && published.contains(command)) {
                    env().out(new KadOutput.Count("kad-not-republished"));
                    publish(command, env().nowNs() + Math.min(config.refreshNs(), config.republishNs()));
                }
            });
            maintenanceQuery.begin(selfPeer(), List.of());
        } catch (IllegalArgumentException expired) {
            env().out(new KadOutput.Count("kad-own-value-expired"));
            published.remove(command);
        }
    }

    // ---- inspection and persistence

    /** Offers each slow request whose lookup has ended to the driver, once. One that it cancels does not count as its peer's failure. */
    public void cancelAbandonedRequests(LongPredicate cancel) {
        requests.cancelAbandoned(cancel);
    }

    /** Returns the number of peers in the routing table. */
    public int members() {
        return table.size();
    }

    /** Returns the peers in the routing table, so that they can be persisted for the next process run. */
    public List<KadPeer> known() {
        return table.peers();
    }

    /** Returns the number of stored values and provider records. */
    public int kept() {
        return values.size() + providers.size();
    }

    /** Returns the estimated number of nodes in the network, or 0 if there is no estimate yet. */
    public long networkSize() {
        return Math.round(size.estimate().orElse(0));
    }

    /** The view of this node that queries use. */
    private final class NodeContext implements QueryContext {
        @Override
        public KadConfig config() {
            return config;
        }

        @Override
        public Env<? super KadOutput> env() {
            return KadMachine.this.env();
        }

        @Override
        public List<KadPeer> closest(KadKey to) {
            table.markRefreshed(to, env().nowNs());
            return table.closest(to, config.bucketSize());
        }

        @Override
        public List<KadPeer> usable(List<KadPeer> listed) {
            List<KadPeer> usable = new ArrayList<>(listed.size());
            for (KadPeer peer : listed) {
                KadPeer reached = reachable(peer);
                if (!reached.addresses().isEmpty() && !peer.is(self)) {
                    usable.add(reached);
                }
            }
            return usable;
        }

        @Override
        public KadMessage localResponse(KadMessage request) {
            return requestHandler.readResponse(
                    new KadInput.Asked(0, self, Optional.empty(), request, Optional.empty()),
                    selfPeer(),
                    env().nowNs());
        }

        @Override
        public void send(KadPeer peer, KadMessage request, PendingRequests.Callback asker) {
            requests.send(peer, request, asker, env());
        }

        @Override
        public NetworkSizeEstimator networkSize() {
            return size;
        }
    }
}
