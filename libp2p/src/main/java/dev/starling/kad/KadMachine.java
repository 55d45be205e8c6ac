package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.core.Deadlines;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.kad.value.Validators;
import dev.starling.kad.wire.KadCodec;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import dev.starling.kad.wire.KadRecord;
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
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One Kademlia DHT node. It maintains a routing table, responds to requests and runs the application's queries. It
 * responds to every request that it is given; the driver decides whether to advertise server mode.
 */
public final class KadMachine implements Machine<KadInput, KadOutput> {
    private enum Due {
        REFRESH,
        REPUBLISH,
        MEET_AGAIN
    }

    /** The maximum number of buckets per refresh. Deeper buckets hold few peers, which the self-lookup finds. */
    private static final int REFRESHED_BUCKETS_MAX = 15;

    /**
     * The number of buckets that are refreshed with a random key. Finding a key in each further bucket takes twice as
     * many hashes.
     */
    private static final int MEASURED_BUCKETS = 8;

    private static final long SECOND = 1_000_000_000L;
    /** The delay between the first responses and the bootstrap lookup, which gives more peers time to respond. */
    private static final long JOIN_NS = SECOND / 5;
    /** The initial delay before lost peers are contacted again. It doubles with each attempt. */
    private static final long MEET_AGAIN_NS = 10 * SECOND;

    /** A record of this node, with the time at which it is due to be republished. */
    private record Published(KadWish wish, long atNs) {}

    private final PeerId self;
    private final KadConfig config;
    private final Validators validators;
    private final Predicate<Multiaddr> mayBeDialed;
    private final RoutingTable table;
    private final Values values;
    private final Providers providers;
    private final Serving serving;
    private final NetworkSize size;
    private final Asks asks;
    private final Around around = new Around();
    private final Map<Long, Quest> quests = new LinkedHashMap<>();
    private final Map<Bytes, Published> published = new LinkedHashMap<>();
    /** The queued maintenance queries, which run one at a time. */
    private final Deque<Runnable> chores = new ArrayDeque<>();

    /**
     * The peers that were evicted while the table was nearly empty. The cause may have been an outage of our own
     * network.
     */
    private final Set<KadPeer> lost = new LinkedHashSet<>();

    /**
     * The time of the first refresh. Until the next one, only the self-lookup runs, because many nodes are short-lived.
     */
    private long joinedNs = Env.NEVER;

    private long meetAgainNs = MEET_AGAIN_NS;
    private @Nullable Quest chore;
    private final Deadlines<Due> due = new Deadlines<>(Due.class);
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
        KadKey place = KadKey.of(self.bytes());
        table = new RoutingTable(place, config, counted);
        values = new Values(place, config.store());
        providers = new Providers(place, config.store(), config.table().networkInAll());
        serving = new Serving(table, values, providers, validators, config.closest(), this::reachable, counted);
        size = new NetworkSize(config.closest());
        asks = new Asks(config.search().patienceNs());
    }

    @Override
    public long deadlineNs() {
        long next = Math.min(due.nextNs(), asks.deadlineNs());
        for (Quest quest : quests.values()) {
            next = Math.min(next, quest.deadlineNs());
        }
        Quest own = chore;
        return own == null ? next : Math.min(next, own.deadlineNs());
    }

    @Override
    public void handle(KadInput input, Env<? super KadOutput> given) {
        env = given;
        try {
            handle(input);
            goOn();
        } finally {
            env = null;
        }
    }

    private void handle(KadInput input) {
        switch (input) {
            case KadInput.Reached(List<Multiaddr> now) -> addresses = List.copyOf(now);
            case KadInput.Known(List<KadPeer> peers) -> known(around.usable(peers));
            case KadInput.Kept(List<Left> left) ->
                left.forEach(one -> serving.restore(one, config.store().lifeNs(), env().nowNs(), env().epochMs()));
            case KadInput.Serves(KadPeer peer, Optional<IpAddress> seenAt) -> serves(peer, seenAt);
            case KadInput.ServesNoMore(KadPeer peer) -> table.remove(peer);
            case KadInput.Asked asked -> asked(asked);
            case KadInput.Answered(long ask, Optional<IpAddress> seenAt, Optional<KadMessage> answer) ->
                answered(ask, seenAt, answer);
            case KadInput.Unanswered(long ask) -> unanswered(ask);
            case KadInput.Begin(long quest, KadWish wish) -> begin(quest, wish);
            case KadInput.GiveUp(long quest) -> {
                Quest given = quests.remove(quest);
                if (given != null) {
                    given.giveUp();
                }
            }
            case KadInput.Withdraw(KadWish wish) -> {
                published.remove(nameOf(wish));
                providers.remove(KadKey.of(nameOf(wish)), self);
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

    private void goOn() {
        quests.values().removeIf(Quest::isOver);
        while ((chore == null || chore.isOver()) && !chores.isEmpty()) {
            chore = null;
            chores.remove().run();
        }
        if (chore != null && chore.isOver()) {
            chore = null;
        }
    }

    // ---- routing table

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
    private void serves(KadPeer peer, Optional<IpAddress> seenAt) {
        KadPeer usable = reachable(peer);
        if (usable.addresses().isEmpty() || peer.id().equals(self)) {
            return;
        }
        table.moved(usable);
        if (table.hasPlaceFor(usable, seenAt)) {
            // A lookup may insert the peer in the meantime with second-hand addresses, so they are updated afterwards.
            greet(List.of(usable), () -> table.moved(usable));
        }
    }

    /** Probes the given peers. If none responds, the local network may not be up yet, so they are retried later. */
    private void known(List<KadPeer> peers) {
        greet(peers, () -> {
            if (table.size() == 0) {
                peers.forEach(this::lost);
            }
        });
    }

    private void greet(List<KadPeer> peers) {
        greet(peers, () -> {});
    }

    private void greet(List<KadPeer> peers, Runnable then) {
        KadMessage question = KadMessage.about(KadMessage.Type.FIND_NODE, self.bytes());
        new Round(around, peers, peer -> Optional.of(question), (from, answer, depth) -> false, then).begin();
    }

    private void answered(long number, Optional<IpAddress> seenAt, Optional<KadMessage> answer) {
        Asks.Ask ask = asks.take(number);
        if (ask == null) {
            return;
        }
        lost.remove(ask.peer());
        if (table.heard(ask.peer(), seenAt, env().nowNs()) && table.size() <= config.closest()) {
            due.setNoLaterThan(Due.REFRESH, env().nowNs() + JOIN_NS);
        }
        ask.asker().answered(ask.peer(), answer);
    }

    private void unanswered(long number) {
        Asks.Ask ask = asks.take(number);
        if (ask != null) {
            // A missing response is how a peer rejects PUT_VALUE. That peer has just responded to the lookup, so it is
            // not evicted.
            if (ask.type() != KadMessage.Type.PUT_VALUE
                    && table.failed(ask.peer())
                    && table.size() < config.closest()) {
                lost(ask.peer());
            }
            ask.asker().failed(ask.peer());
        }
    }

    private void lost(KadPeer peer) {
        lost.add(peer);
        if (lost.size() > config.closest()) {
            lost.remove(lost.iterator().next());
        }
        meetAgainNs = MEET_AGAIN_NS;
        due.setNoLaterThan(Due.MEET_AGAIN, env().nowNs() + meetAgainNs);
    }

    private void meetAgain(long nowNs) {
        if (!lost.isEmpty() && table.size() < config.closest()) {
            greet(List.copyOf(lost));
            meetAgainNs = Math.min(2 * meetAgainNs, config.refreshNs());
            due.set(Due.MEET_AGAIN, nowNs + meetAgainNs);
        } else {
            lost.clear();
        }
    }

    // ---- inbound requests

    private void asked(KadInput.Asked asked) {
        try {
            Optional<KadMessage> answer = serving.answer(
                    asked, me(), env().nowNs(), env().epochMs(), left -> env().out(new KadOutput.Keep(left)));
            env().out(
                            answer.isPresent()
                                    ? new KadOutput.Answer(asked.token(), answer.get())
                                    : new KadOutput.NoAnswer(asked.token(), /* refused= */ false));
        } catch (Serving.Refused refused) {
            env().out(new KadOutput.Count("kad-refused-" + refused.getMessage()));
            env().out(new KadOutput.NoAnswer(asked.token(), /* refused= */ true));
        }
    }

    private KadPeer me() {
        return new KadPeer(self, addresses);
    }

    // ---- queries

    private void begin(long number, KadWish wish) {
        Consumer<KadNews> teller = news -> env().out(new KadOutput.Tell(number, news));
        size.known(table.size());
        try {
            Quest quest = new Quest(around, aim(wish), teller);
            quests.put(number, quest);
            quest.begin(me(), List.of());
        } catch (IllegalArgumentException invalid) {
            teller.accept(new KadNews.Failed(KadNews.Reason.INVALID, String.valueOf(invalid.getMessage())));
        }
    }

    private Aim aim(KadWish wish) {
        return switch (wish) {
            case KadWish.FindPeer(PeerId peer) -> new PeerAim(peer, around::usable);
            case KadWish.Provide(Bytes multihash) -> {
                checkKey(multihash, Serving.MULTIHASH_BYTES_MAX);
                publish(wish);
                providers.add(multihash, me(), Optional.empty(), env().nowNs());
                yield new PlaceAim(multihash, Optional.of(KadMessage.provide(multihash, me())));
            }
            case KadWish.FindProviders(Bytes multihash, int enough) -> {
                checkKey(multihash, Serving.MULTIHASH_BYTES_MAX);
                yield enough == KadWish.FindProviders.ALL
                        ? new ProvidersAim(multihash, self, this::reachable)
                        : new SomeProvidersAim(multihash, enough, self, this::reachable);
            }
            case KadWish.Put(Bytes key, Bytes value) -> {
                checkKey(key, KadCodec.KEY_BYTES_MAX);
                validators.check(key, value, env().epochMs());
                publish(wish);
                String now = Instant.ofEpochMilli(env().epochMs()).toString();
                if (serving.held(key, env().nowNs(), env().epochMs())
                        .filter(held -> validators.isBetter(key, held, value))
                        .isEmpty()) {
                    values.put(new KadRecord(key, value, now), self, env().nowNs());
                }
                yield new PlaceAim(key, Optional.of(KadMessage.put(key, value)));
            }
            case KadWish.Get(Bytes key, int enough) ->
                new ValueAim(checkKey(key, KadCodec.KEY_BYTES_MAX), enough, validators, env().epochMs());
            case KadWish.Closest(Bytes key) -> new PlaceAim(checkKey(key, KadCodec.KEY_BYTES_MAX), Optional.empty());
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

    private static Bytes nameOf(KadWish wish) {
        return switch (wish) {
            case KadWish.Provide(Bytes multihash) -> multihash;
            case KadWish.Put(Bytes key, Bytes value) -> key;
            case KadWish.FindPeer unused -> Bytes.EMPTY;
            case KadWish.FindProviders unused -> Bytes.EMPTY;
            case KadWish.Get unused -> Bytes.EMPTY;
            case KadWish.Closest unused -> Bytes.EMPTY;
        };
    }

    /** Schedules a record for republishing, because the nodes that store it may leave and closer ones may join. */
    private void publish(KadWish wish) {
        publish(wish, env().nowNs() + config.republishNs());
    }

    private void publish(KadWish wish, long atNs) {
        published.put(nameOf(wish), new Published(wish, atNs));
        due.setNoLaterThan(Due.REPUBLISH, atNs);
    }

    // ---- maintenance

    private void tick() {
        long nowNs = env().nowNs();
        asks.tick(nowNs);
        List.copyOf(quests.values()).stream()
                .filter(quest -> quest.deadlineNs() <= nowNs)
                .forEach(Quest::expire);
        Quest own = chore;
        if (own != null && own.deadlineNs() <= nowNs) {
            own.expire();
        }
        if (due.due(Due.REFRESH, nowNs)) {
            refresh(nowNs);
        }
        if (due.due(Due.REPUBLISH, nowNs)) {
            republish(nowNs);
        }
        if (due.due(Due.MEET_AGAIN, nowNs)) {
            meetAgain(nowNs);
        }
    }

    private void refresh(long nowNs) {
        due.set(Due.REFRESH, nowNs + config.refreshNs());
        values.sweep(nowNs);
        providers.sweep(nowNs);
        long sinceNs = nowNs - config.refreshNs();
        joinedNs = Math.min(joinedNs, nowNs);
        greet(table.silent(sinceNs));
        if (chores.isEmpty()) {
            chores.add(() -> look(self.bytes(), closest -> table.lookedAround(closest, env().nowNs())));
            if (joinedNs <= sinceNs) {
                chores.add(() -> table.stale(sinceNs, nowNs).stream()
                        .limit(REFRESHED_BUCKETS_MAX)
                        .forEach(bucket -> chores.add(() -> lookInto(bucket))));
            }
        }
    }

    /**
     * Refreshes a bucket by looking up an unpredictable key. Generating such a key for a deep bucket takes too long, so
     * the id of one of its peers is used instead.
     */
    private void lookInto(int bucket) {
        Optional<KadPeer> somebody =
                bucket < MEASURED_BUCKETS ? Optional.empty() : table.somebody(bucket, env().random());
        if (somebody.isPresent()) {
            look(somebody.get().id().bytes(), closest -> {});
        } else {
            Bytes key = NetworkSize.idNear(KadKey.of(self.bytes()), bucket, env().random());
            look(key, closest -> size.seen(KadKey.of(key), closest));
        }
    }

    private void look(Bytes key, Consumer<List<KadPeer>> then) {
        Quest quest = new Quest(around, new PlaceAim(key, Optional.empty()), news -> {
            if (news instanceof KadNews.Done(List<KadPeer> closest, int asked)) {
                then.accept(closest);
            }
        });
        chore = quest;
        quest.begin(me(), List.of());
    }

    private void republish(long nowNs) {
        for (Published one : new ArrayList<>(published.values())) {
            if (one.atNs <= nowNs) {
                // The record is queued only once, however many other records become due in the meantime.
                published.put(nameOf(one.wish), new Published(one.wish, Env.NEVER));
                chores.add(() -> leaveAnew(one.wish));
            } else {
                due.setNoLaterThan(Due.REPUBLISH, one.atNs);
            }
        }
    }

    private boolean isPublished(KadWish wish) {
        Published present = published.get(nameOf(wish));
        return present != null && present.wish.equals(wish);
    }

    private void leaveAnew(KadWish wish) {
        if (!isPublished(wish)) {
            return;
        }
        try {
            chore = new Quest(around, aim(wish), news -> {
                if (news instanceof KadNews.Failed && isPublished(wish)) {
                    env().out(new KadOutput.Count("kad-not-republished"));
                    publish(wish, env().nowNs() + Math.min(config.refreshNs(), config.republishNs()));
                }
            });
            chore.begin(me(), List.of());
        } catch (IllegalArgumentException expired) {
            env().out(new KadOutput.Count("kad-own-value-expired"));
            published.remove(nameOf(wish));
        }
    }

    // ---- inspection and persistence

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
        return Math.round(size.peers().orElse(0));
    }

    /** The view of this node that queries use. */
    private final class Around implements Member {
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
            table.lookedAt(to, env().nowNs());
            return table.closest(to, config.closest());
        }

        @Override
        public List<KadPeer> usable(List<KadPeer> told) {
            List<KadPeer> usable = new ArrayList<>(told.size());
            for (KadPeer peer : told) {
                KadPeer reached = reachable(peer);
                if (!reached.addresses().isEmpty() && !peer.is(self)) {
                    usable.add(reached);
                }
            }
            return usable;
        }

        @Override
        public KadMessage answer(KadMessage question) {
            return serving.found(
                    new KadInput.Asked(0, self, Optional.empty(), question, Optional.empty()), me(), env().nowNs());
        }

        @Override
        public void ask(KadPeer peer, KadMessage question, Asks.Asker asker) {
            asks.ask(peer, question, asker, env());
        }

        @Override
        public NetworkSize size() {
            return size;
        }
    }
}
