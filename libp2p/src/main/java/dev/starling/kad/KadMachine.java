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
 * One member of a Kademlia network: knows others, answers them, and looks for what is wanted here. Whether others are told that it serves
 * is its world's affair; it answers whoever asks.
 */
public final class KadMachine implements Machine<KadInput, KadOutput> {
    private enum Due {
        REFRESH,
        REPUBLISH,
        MEET_AGAIN
    }

    /** Deeper parts of the table are few peers, which the search for ourselves finds. */
    private static final int REFRESHED_BUCKETS_MAX = 15;

    /** Each further one takes twice as many hashes to find a key in it. */
    private static final int MEASURED_BUCKETS = 8;

    private static final long SECOND = 1_000_000_000L;
    /** After the first have answered, more may do so in a moment. */
    private static final long JOIN_NS = SECOND / 5;
    /** Those who were lost are asked again after that, and ever less often. */
    private static final long MEET_AGAIN_NS = 10 * SECOND;

    /** What is left anew, and when. */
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
    /** What the member does for itself, one at a time. */
    private final Deque<Runnable> chores = new ArrayDeque<>();

    /** Who has left the table while it held hardly anybody: it may be us who were cut off. */
    private final Set<KadPeer> lost = new LinkedHashSet<>();

    /** When the table was looked after for the first time. Until it is due again only neighbours are looked for: many do not stay for long. */
    private long joinedNs = Env.NEVER;

    private long meetAgainNs = MEET_AGAIN_NS;
    private @Nullable Quest chore;
    private final Deadlines<Due> due = new Deadlines<>(Due.class);
    private List<Multiaddr> addresses = List.of();
    private @Nullable Env<? super KadOutput> env;

    /**
     * A member that knows nobody yet.
     *
     * @param mayBeDialed where others may send us, and we others
     * @param counted whether a network is one of many, so that it gets no more than its share of the table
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
            throw new IllegalStateException("only while an input is handled");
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

    // ---- knowing others

    private KadPeer reachable(KadPeer peer) {
        for (Multiaddr address : peer.addresses()) {
            if (!mayBeDialed.test(address)) {
                return new KadPeer(
                        peer.id(), peer.addresses().stream().filter(mayBeDialed).toList());
            }
        }
        return peer;
    }

    /** Whoever says that it serves is asked: only those come into the table that answer. */
    private void serves(KadPeer peer, Optional<IpAddress> seenAt) {
        KadPeer usable = reachable(peer);
        if (usable.addresses().isEmpty() || peer.id().equals(self)) {
            return;
        }
        table.moved(usable);
        if (table.hasPlaceFor(usable, seenAt)) {
            // A search may bring it in meanwhile, with what others have said of it.
            greet(List.of(usable), () -> table.moved(usable));
        }
    }

    /** Where none of them answers, this machine's own network may not be up yet. */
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
            // To give no answer is how a value is refused, by somebody who has answered a moment ago.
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

    // ---- being asked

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

    // ---- wanting something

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

    /** Others would not answer, and be taken for gone. */
    private static Bytes checkKey(Bytes key, int bytesMax) {
        if (key.isEmpty() || key.length() > bytesMax) {
            throw new IllegalArgumentException(
                    "such a key has 1 to " + bytesMax + " bytes, not " + key.length() + "; use a hash of it");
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

    /** To be left anew after a while: those who keep it now may go, and others may come closer. */
    private void publish(KadWish wish) {
        publish(wish, env().nowNs() + config.republishNs());
    }

    private void publish(KadWish wish, long atNs) {
        published.put(nameOf(wish), new Published(wish, atNs));
        due.setNoLaterThan(Due.REPUBLISH, atNs);
    }

    // ---- upkeep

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

    /** For a key that nobody could know before; to find one among few peers takes long, and the key of one of them does as well. */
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
                // It waits for its turn once, however many others become due meanwhile.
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

    // ---- for those who show or keep what is known

    /** How many members are known. */
    public int members() {
        return table.size();
    }

    /** The members that are known, for the next life. */
    public List<KadPeer> known() {
        return table.peers();
    }

    /** How many values and providers others have left here. */
    public int kept() {
        return values.size() + providers.size();
    }

    /** How many members the network has, as far as can be told; 0 before that is known. */
    public long networkSize() {
        return Math.round(size.peers().orElse(0));
    }

    /** What quests see of their member. */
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
