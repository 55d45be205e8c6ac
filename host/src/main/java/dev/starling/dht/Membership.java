package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Hashes;
import dev.starling.kad.KadInput;
import dev.starling.kad.KadMachine;
import dev.starling.kad.KadNews;
import dev.starling.kad.KadOutput;
import dev.starling.kad.KadWish;
import dev.starling.kad.Left;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import dev.starling.peer.Connection;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Shelf;
import dev.starling.peer.Subscription;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.LoopEnv;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.PeerSearch;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Reach;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Runs one DHT on a host by connecting the Kademlia state machine to the host's connections, timers and storage. Runs
 * on the host's event loop.
 */
final class Membership implements HostProtocol {
    private static final long SECOND = 1_000_000_000L;
    /** The interval at which the routing table is persisted and IPNS renewals are checked. */
    private static final long LOOK_NS = 10 * SECOND;

    /** The time for which a query waits for a first DHT node while the bootstrap peers are still being dialed. */
    private static final long HOPE_NS = 10 * SECOND;

    private static final KadNews LEFT = new KadNews.Failed(KadNews.Reason.LEFT, "the peer was closed");

    /** A query that is waiting because the routing table is empty. */
    private record Early(long quest, LongFunction<KadWish> wish) {}

    /** An IPNS record that is republished periodically. */
    private static final class Renewal {
        final LongFunction<KadWish> wish;
        long atNs;

        Renewal(LongFunction<KadWish> wish, long atNs) {
            this.wish = wish;
            this.atNs = atNs;
        }
    }

    private final ProtocolHost host;
    private final DhtOptions options;
    private final Addresses rule;
    private final KadMachine machine;
    private final Said said = new Said();
    private final Asking asking;
    private final Answering answering;
    private final LoopEnv<KadOutput> env;
    private final LinkLoop.Timer timer;
    private final LinkLoop.Timer look;
    private final Shelf shelf;
    private final Map<Long, Consumer<KadNews>> quests = new HashMap<>();
    private final Map<PeerId, Renewal> renewals = new LinkedHashMap<>();
    private final List<Early> early = new ArrayList<>();
    private final Map<Pending<Boolean>, BooleanSupplier> awaited = new LinkedHashMap<>();
    private volatile List<Multiaddr> addresses = List.of();
    private final List<PeerSearch> searches = new ArrayList<>();
    private final LinkLoop.Timer hope;
    private Runnable unwatch = () -> {};
    private @Nullable Subscription serving;
    private volatile Dht.Status status = new Dht.Status(false, 0, 0, 0);
    private long nextQuest;
    private boolean ended;
    /** Set from any thread. */
    private volatile boolean leaving;

    Membership(ProtocolHost host, DhtOptions options) {
        this.host = host;
        this.options = options;
        rule = new Addresses(options.withPrivateAddresses());
        machine = new KadMachine(
                host.identity().peerId(), options.config(), options.validators(), rule::mayBeDialed, rule::isCounted);
        asking = new Asking(host, rule, options.protocols(), this::give, said);
        answering = new Answering(host, options.protocols(), this::give, said);
        LinkLoop home = host.home();
        env = new LoopEnv<>(home, this::out);
        timer = home.timer(() -> give(new KadInput.Tick()));
        look = home.timer(this::look);

        hope = home.timer(this::beginEarly);
        shelf = host.shelf(nameOnShelf(options.protocols().getFirst()));
    }

    private static String nameOnShelf(String protocol) {
        return "kad-"
                + Bytes.of(Hashes.sha256(protocol.getBytes(StandardCharsets.UTF_8)), 0, 8)
                        .hex();
    }

    ProtocolHost host() {
        return host;
    }

    boolean speaksAnyOf(List<String> protocols) {
        return options.protocols().stream().anyMatch(protocols::contains);
    }

    // ---- the machine

    private void give(KadInput input) {
        if (ended) {
            return;
        }
        machine.handle(input, env.now());
        timer.at(machine.deadlineNs());
        int known = machine.members();
        if (known != status.known()) {
            tellStatus();
            if (known > 0) {
                beginEarly();
            }
        }
    }

    private void out(KadOutput output) {
        switch (output) {
            case KadOutput.Ask(long number, KadPeer to, KadMessage question) -> asking.ask(number, to, question);
            case KadOutput.Answer(long token, KadMessage answer) -> answering.answer(token, answer);
            case KadOutput.NoAnswer(long token, boolean refused) -> answering.noAnswer(token, refused);
            case KadOutput.Tell(long quest, KadNews news) -> {
                boolean last = news instanceof KadNews.Done || news instanceof KadNews.Failed;
                Consumer<KadNews> teller = last ? quests.remove(quest) : quests.get(quest);
                if (teller != null) {
                    teller.accept(news);
                }
            }
            case KadOutput.Keep(Left left) -> LeftHere.write(left).forEach(shelf::add);
            case KadOutput.Count(String name) -> host.count(name);
        }
    }

    private void tellStatus() {
        status = new Dht.Status(serving != null, machine.members(), machine.kept(), machine.networkSize());
        awaited.entrySet()
                .removeIf(one -> one.getValue().getAsBoolean() && one.getKey().complete(true));
    }

    Dht.Status status() {
        return status;
    }

    Dht.Traffic traffic() {
        return said.traffic();
    }

    /** Returns the addresses that this node advertises. May be called from any thread. */
    List<Multiaddr> addresses() {
        return addresses;
    }

    /** Returns the time for which other nodes serve a provider's addresses. */
    long addressesToldNs() {
        return options.config().store().addressesNs();
    }

    /** Adds the addresses of a peer that the DHT has returned to the peer store, so that it can be dialed. */
    void learned(KadPeer peer) {
        host.book(book -> book.learned(
                peer.id(), peer.addresses(), rule.teller(), host.home().nowNs()));
    }

    Connection connect(KadPeer peer, Duration timeout) {
        Pending<Connection> result = host.pending();
        host.connectUntrusted(peer.id(), peer.addresses(), rule.source(), timeout, new ProtocolHost.Answer() {
            @Override
            public void connected(HostConnection connection) {
                result.complete(connection);
            }

            @Override
            public void failed(PeerException why) {
                result.fail(why);
            }
        });
        // The host reports its own timeout with the reason of each attempt; the margin is for a busy loop.
        return result.await(timeout.plusSeconds(2))
                .orElseThrow(() -> new PeerException(PeerException.Code.TIMEOUT, "no connection with " + peer.id()));
    }

    boolean awaitMembers(int count, Duration timeout) {
        return await(() -> status.known() >= count, timeout);
    }

    boolean awaitReached(Duration timeout) {
        return await(() -> !addresses.isEmpty(), timeout);
    }

    private boolean await(BooleanSupplier condition, Duration timeout) {
        Pending<Boolean> fulfilled = host.pending();
        host.home().execute(() -> {
            awaited.put(fulfilled, condition);
            tellStatus();
        });
        boolean inTime = fulfilled.await(timeout).orElse(false);
        host.home().execute(() -> awaited.remove(fulfilled));
        return inTime;
    }

    // ---- the host

    @Override
    public void begin(ProtocolHost given) {
        List<KadPeer> known = KnownMembers.read(shelf.whole());
        List<Left> left = LeftHere.read(shelf.records());
        unwatch = Reach.watch(host, this::hostChanged);
        reached();
        look();
        if (!left.isEmpty()) {
            give(new KadInput.Kept(left));
        }
        if (!known.isEmpty()) {
            give(new KadInput.Known(known));
        }
    }

    @Override
    public void identified(HostConnection connection, Identified said) {
        List<Multiaddr> addresses = new ArrayList<>();
        if (connection.outbound()) {
            addresses.add(connection.remoteAddress());
        }
        said.message().listenAddresses().stream()
                .filter(address -> !addresses.contains(address))
                .forEach(addresses::add);
        KadPeer peer = new KadPeer(
                connection.remote(),
                addresses.stream()
                        .flatMap(address -> address.withoutPeerId().stream())
                        .toList());
        // A peer that is reachable only through a relay cannot serve many requests.
        if (options.protocols().stream().noneMatch(connection::speaks) || connection.relayed()) {
            give(new KadInput.ServesNoMore(peer));
            return;
        }
        Optional<IpAddress> seenAt = Addresses.seenAt(connection.remoteAddress());
        give(new KadInput.Serves(peer, seenAt));
        searches.removeIf(PeerSearch::isOver);
        List<PeerSearch> waiting = List.copyOf(searches);
        searches.clear();
        waiting.forEach(this::find);
    }

    @Override
    public void hostChanged() {
        if (!ended) {
            reached();
        }
    }

    /** Looks up a peer by id. If the routing table is empty, the search waits for the first DHT server. */
    @Override
    public void search(PeerSearch search) {
        if (machine.members() == 0) {
            searches.removeIf(PeerSearch::isOver);
            searches.add(search);
        } else {
            find(search);
        }
    }

    private void find(PeerSearch search) {
        PeerId wanted = search.peer();
        Runnable done = search.looking();
        begin(now -> new KadWish.FindPeer(wanted), news -> {
            switch (news) {
                case KadNews.Found(KadPeer peer) ->
                    search.foundUntrusted(
                            peer.addresses().stream()
                                    .map(address -> address.withPeerId(wanted))
                                    .toList(),
                            rule.source());
                case KadNews.Done unused -> done.run();
                case KadNews.Failed unused -> done.run();
                case KadNews.Heard unused -> {}
                case KadNews.Provider unused -> {}
                case KadNews.Value unused -> {}
            }
        });
    }

    private void look() {
        look.at(host.home().nowNs() + LOOK_NS);
        keep();
        renewDue();
        tellStatus();
    }

    /** Updates the advertised addresses and switches between client and server mode. */
    private void reached() {
        addresses = host.addressesFor(rule.audience()).stream()
                .filter(rule::mayBeDialed)
                .toList();
        give(new KadInput.Reached(addresses));
        boolean direct = addresses.stream().anyMatch(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT));
        boolean serves = switch (options.mode()) {
            case AUTO -> direct && (options.withPrivateAddresses() || Reach.isByStrangers(host));
            case CLIENT -> false;
            case SERVER -> true;
        };
        Subscription before = serving;
        if (serves && before == null) {
            serving = host.add(answering);
        } else if (!serves && before != null) {
            serving = null;
            before.close();
        }
        tellStatus();
    }

    private void keep() {
        List<KadPeer> known = machine.known();
        if (!known.isEmpty()) {
            shelf.whole(KnownMembers.write(known));
        }
    }

    @Override
    public Optional<Pending<Boolean>> leave() {
        leaving = true;
        return Optional.empty();
    }

    @Override
    public void end() {
        keep();
        ended = true;
        timer.at(Env.NEVER);
        look.at(Env.NEVER);
        hope.at(Env.NEVER);
        unwatch.run();
        List.copyOf(quests.values()).forEach(teller -> teller.accept(LEFT));
        quests.clear();
    }

    // ---- queries

    /** Starts a query, or defers it briefly if the routing table is empty. */
    private long begin(LongFunction<KadWish> wish, Consumer<KadNews> teller) {
        long quest = nextQuest++;
        quests.put(quest, teller);
        if (machine.members() == 0) {
            if (early.isEmpty()) {
                hope.at(host.home().nowNs() + HOPE_NS);
            }
            early.add(new Early(quest, wish));
        } else {
            hand(quest, wish);
        }
        return quest;
    }

    private void hand(long quest, LongFunction<KadWish> wish) {
        KadWish made;
        try {
            made = wish.apply(host.home().epochMs());
        } catch (IllegalArgumentException invalid) {
            out(new KadOutput.Tell(
                    quest, new KadNews.Failed(KadNews.Reason.INVALID, String.valueOf(invalid.getMessage()))));
            return;
        }
        give(new KadInput.Begin(quest, made));
    }

    /**
     * Schedules the periodic re-signing and republishing of an IPNS record, replacing any earlier schedule for the
     * name.
     */
    void renew(PeerId name, LongFunction<KadWish> wish) {
        renewals.put(
                name, new Renewal(wish, host.home().nowNs() + options.config().republishNs()));
    }

    private void renewDue() {
        long nowNs = host.home().nowNs();
        for (Renewal one : List.copyOf(renewals.values())) {
            if (one.atNs <= nowNs) {
                one.atNs = nowNs + options.config().republishNs();
                begin(one.wish, (KadNews news) -> {
                    if (news instanceof KadNews.Failed) {
                        host.count("kad-not-republished");
                        one.atNs = Math.min(one.atNs, nowNs + options.config().refreshNs());
                    }
                });
            }
        }
    }

    private void beginEarly() {
        hope.at(Env.NEVER);
        List<Early> now = List.copyOf(early);
        early.clear();
        for (Early one : now) {
            if (quests.containsKey(one.quest)) {
                hand(one.quest, one.wish);
            }
        }
    }

    private void giveUp(long quest) {
        if (quests.remove(quest) != null) {
            give(new KadInput.GiveUp(quest));
        }
    }

    void withdraw(KadWish wish) {
        host.home().execute(() -> give(new KadInput.Withdraw(wish)));
    }

    <T> Quest<T> begin(KadWish wish, Function<KadNews.Done, T> result) {
        return begin(wish, news -> {}, result);
    }

    <T> Quest<T> begin(KadWish wish, Consumer<KadNews> listener, Function<KadNews.Done, T> result) {
        return begin(now -> wish, listener, result);
    }

    /**
     * Starts a query for the application. May be called from any thread.
     *
     * @param wish creates the command from the wall-clock time at which the query starts
     * @param listener receives each event before the application does
     */
    <T> Quest<T> begin(LongFunction<KadWish> wish, Consumer<KadNews> listener, Function<KadNews.Done, T> result) {
        Pending<T> pending = host.pending();
        long[] number = {-1};
        Quest<T> quest = new Quest<>(pending, () -> host.home().execute(() -> giveUp(number[0])));
        if (leaving) {
            // The event loop of a closed peer runs no more tasks.
            pending.fail(new PeerException(PeerException.Code.CLOSED, "the peer was closed"));
            return quest;
        }
        host.home()
                .execute(() -> number[0] = begin(wish, news -> {
                    listener.accept(news);
                    quest.tell(news);
                    switch (news) {
                        case KadNews.Done done -> pending.complete(result.apply(done));
                        case KadNews.Failed(KadNews.Reason reason, String text) ->
                            pending.fail(new PeerException(code(reason), text));
                        case KadNews.Heard unused -> {}
                        case KadNews.Found unused -> {}
                        case KadNews.Provider unused -> {}
                        case KadNews.Value unused -> {}
                    }
                }));
        return quest;
    }

    private static PeerException.Code code(KadNews.Reason reason) {
        return switch (reason) {
            case ALONE -> PeerException.Code.UNREACHABLE;
            case NOT_FOUND -> PeerException.Code.NOT_FOUND;
            case REFUSED -> PeerException.Code.BUSY;
            case INVALID -> PeerException.Code.UNSUPPORTED;
            case LEFT -> PeerException.Code.CLOSED;
        };
    }
}
