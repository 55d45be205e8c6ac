package dev.starling.reach;

import dev.starling.autonat.DialAsker;
import dev.starling.autonat.DialBack;
import dev.starling.autonat.DialVerdict;
import dev.starling.autonat.FirstVersion;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Which of our addresses strangers reach: others are asked to dial them (AutoNAT), from several networks where there are several. What
 * is reached is told to everybody, what is not is not relied on. On the home loop, except where it says otherwise.
 */
final class OpenAddresses implements HostProtocol {
    private static final long SECOND = 1_000_000_000L;
    /** Somebody who has just come has more to do. */
    private static final long FIRST_NS = SECOND;

    private static final long AGAIN_NS = 90 * SECOND;
    private static final long REFRESH_NS = 900 * SECOND;
    /** So many networks have to agree; fewer where fewer are known. */
    private static final int AGREEING = 3;

    /** So many who have no way there are enough for a round: nobody may have one. */
    private static final int NOT_TRIED_MAX = 8;

    /** One real stranger who does not get in may lie. */
    private static final int STRANGERS_MISSED = 2;

    private static final int ADDRESSES_MAX = 4;
    private static final int SERVERS_MAX = 64;

    /** What is known of one address. */
    private static final class Tried {
        /** Of the present round, by network. */
        final Set<IpAddress> reachedFrom = new HashSet<>();

        final Set<IpAddress> missedFrom = new HashSet<>();
        final Set<IpAddress> notTriedFrom = new HashSet<>();
        boolean open;
        boolean shut;
        /** Neither an interface has it, nor has a router or the user named it. */
        boolean onlySeen;
        /** Networks to which nothing had gone from here, and that did not get in; see {@link Strangers}. */
        final Set<IpAddress> strangersMissed = new HashSet<>();
        /** Of the present round. */
        boolean decided;

        /** When the next round begins; nothing to wait for before anybody has been asked in this one. */
        long nextNs = Env.NEVER;

        boolean asked(IpAddress network) {
            return reachedFrom.contains(network) || missedFrom.contains(network) || notTriedFrom.contains(network);
        }

        boolean askedAnybody() {
            return !(reachedFrom.isEmpty() && missedFrom.isEmpty() && notTriedFrom.isEmpty());
        }

        void decided(boolean reached, long nowNs) {
            open = reached;
            shut = !reached;
            decided = true;
            nextNs = nowNs + (open ? REFRESH_NS : AGAIN_NS);
        }

        void begin() {
            reachedFrom.clear();
            missedFrom.clear();
            notTriedFrom.clear();
            strangersMissed.clear();
            decided = false;
            nextNs = Env.NEVER;
        }
    }

    private final SeenAddresses seen;
    private final Supplier<List<Multiaddr>> mapped;
    private final Runnable changed;
    private volatile @Nullable ProtocolHost host;
    private final Map<Multiaddr, Tried> tried = new LinkedHashMap<>();
    /** Who dials others back; the youngest connection with each. */
    private final Map<PeerId, HostConnection> servers = new LinkedHashMap<>();

    /** What others are told of because a stranger has seen and reached us there. */
    private List<Multiaddr> told = List.of();

    /** Where somebody has come in to whom nothing had gone from there. */
    private final Set<Multiaddr> proven = new HashSet<>();

    private volatile List<Multiaddr> doubtful = List.of();
    private volatile List<Multiaddr> reached = List.of();
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();

    private LinkLoop.@Nullable Timer next;
    private long plannedNs = Env.NEVER;
    private boolean asking;
    /** Of the question that waits for an answer. */
    private volatile long nonce;

    /** Whether the number has come back by UDP; null while it has not come. */
    private volatile @Nullable Boolean dialedBackByUdp;

    /**
     * @param mapped what a router says that it lets in; whoever asked it tells others of that
     * @param changed told when an address turns out to be open, or not to be
     */
    OpenAddresses(SeenAddresses seen, Supplier<List<Multiaddr>> mapped, Runnable changed) {
        this.seen = seen;
        this.mapped = mapped;
        this.changed = changed;
    }

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("this has joined no host yet");
        }
        return present;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        next = given.home().timer(this::ask);
    }

    /** Who dials us back says the number that we have given the server: its word alone proves nothing. */
    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                DialBack.PROTOCOL,
                connection -> new StreamUse<>(DialBack.hearing(), new StreamUse.Result<Long>() {
                    @Override
                    public void ready(Long number) {
                        if (!connection.relayed() && !connection.outbound() && number == nonce) {
                            dialedBackByUdp = connection.localAddress().has(MultiaddrProtocol.UDP);
                        }
                    }

                    @Override
                    public void ended(String code, String reason) {
                        // The answer comes on the stream on which we have asked.
                    }
                }));
    }

    @Override
    public void identified(HostConnection connection, Identified said) {
        boolean serves = connection.speaks(DialAsker.PROTOCOL) || connection.speaks(FirstVersion.PROTOCOL);
        if (serves && !connection.relayed() && servers.size() < SERVERS_MAX) {
            servers.put(connection.remote(), connection);
        }
        soon(FIRST_NS);
    }

    @Override
    public void disconnected(PeerId peer) {
        servers.remove(peer);
    }

    @Override
    public void hostChanged() {
        if (host != null) {
            soon(FIRST_NS);
        }
    }

    private void soon(long inNs) {
        if (!asking) {
            plan(host().home().nowNs() + inNs);
        }
    }

    /** Looks at that moment; what was planned for earlier stays. */
    private void plan(long atNs) {
        LinkLoop.Timer timer = next;
        if (timer != null && atNs < plannedNs) {
            plannedNs = atNs;
            timer.at(atNs);
        }
    }

    /** Whether strangers were shown not to reach an address. */
    boolean isShut(Multiaddr address) {
        Tried known = tried.get(address);
        return known != null && known.shut;
    }

    /** Whether a stranger has reached it. */
    boolean isOpen(Multiaddr address) {
        Tried known = tried.get(address);
        return known != null && known.open;
    }

    /**
     * Whether an address is a router's that has promised nothing. Whoever dials back is somebody to whom we have talked, and some routers let in
     * just those.
     */
    boolean isOnlySeen(Multiaddr address) {
        Tried known = tried.get(address);
        return known != null && known.onlySeen && !mapped.get().contains(address);
    }

    /** Whether a stranger has reached any, and not only somebody whom the router knows. */
    boolean anyOpen() {
        return tried.keySet().stream().anyMatch(address -> isOpen(address) && !isDoubtful(address));
    }

    private boolean isDoubtful(Multiaddr address) {
        return isOpen(address) && isOnlySeen(address) && !proven.contains(address);
    }

    /** Those that are told, though only peers that we had dialed have reached them so far. From any thread. */
    List<Multiaddr> doubtful() {
        return doubtful;
    }

    /** Those at which somebody has dialed us back. From any thread. */
    List<Multiaddr> reached() {
        return reached;
    }

    /** Somebody to whom nothing had gone has come in there. */
    void strangerCame(Multiaddr address) {
        if (proven.add(address)) {
            tell();
        }
    }

    /** Somebody like that has tried in vain. */
    void strangerMissed(Multiaddr address, IpAddress network) {
        Tried known = tried.get(address);
        if (known != null
                && isDoubtful(address)
                && known.strangersMissed.add(network)
                && known.strangersMissed.size() >= STRANGERS_MISSED) {
            known.decided(false, host().home().nowNs());
            // Those whom the router knows would say the opposite again.
            known.nextNs = host().home().nowNs() + REFRESH_NS;
            tell();
            soon(0);
        }
    }

    /** Calls back on the home loop whenever a verdict may have changed; returns what ends that. From any thread. */
    Runnable watch(Runnable watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    /** So many networks have to agree; fewer where fewer are known. */
    private int needed() {
        long networks =
                servers.values().stream().map(OpenAddresses::network).distinct().count();
        return (int) Math.min(AGREEING, Math.max(1, networks));
    }

    private static Optional<IpAddress> network(HostConnection connection) {
        return connection.remoteAddress().endpoint().map(Endpoint::ip).map(IpAddress::prefix);
    }

    private List<Multiaddr> candidates() {
        List<Multiaddr> all = new ArrayList<>(mapped.get());
        seen.believed().stream().filter(address -> !all.contains(address)).forEach(all::add);
        host().addressesFor(RelayClient.ANYWHERE).stream()
                .filter(SeenAddresses::isPublic)
                // Where we were seen once is no address of our own.
                .filter(address -> !told.contains(address))
                .filter(address -> !all.contains(address))
                .forEach(all::add);
        return all.subList(0, Math.min(all.size(), ADDRESSES_MAX));
    }

    private void ask() {
        plannedNs = Env.NEVER;
        List<Multiaddr> candidates = candidates();
        proven.retainAll(seen.by(1));
        if (tried.keySet().retainAll(candidates)) {
            tell();
        }
        long nowNs = host().home().nowNs();
        long soonestNs = Env.NEVER;
        for (Multiaddr address : candidates) {
            Tried known = tried.computeIfAbsent(address, none -> new Tried());
            if (!told.contains(address)) {
                known.onlySeen = !host().addressesFor(RelayClient.ANYWHERE).contains(address);
            }
            if (known.nextNs <= nowNs) {
                known.begin();
            }
            if (!known.decided) {
                Optional<HostConnection> server = server(known);
                if (server.isPresent()) {
                    ask(server.get(), address, known);
                    return;
                }
                nobodyLeft(known, nowNs);
            }
            soonestNs = Math.min(soonestNs, known.nextNs);
        }
        plan(soonestNs);
    }

    /** What few have said has to do; where they have said nothing, whoever comes next is asked at once. */
    private void nobodyLeft(Tried known, long nowNs) {
        boolean before = known.shut;
        if (known.reachedFrom.isEmpty() && !known.missedFrom.isEmpty()) {
            known.decided(false, nowNs);
        } else if (known.nextNs == Env.NEVER && known.askedAnybody()) {
            known.nextNs = nowNs + (known.open ? REFRESH_NS : AGAIN_NS);
        }
        if (known.shut != before) {
            tell();
        }
    }

    /** One in a network that has not been asked about this address. */
    private Optional<HostConnection> server(Tried known) {
        if (known.notTriedFrom.size() >= NOT_TRIED_MAX) {
            return Optional.empty();
        }
        return servers.values().stream()
                .filter(HostConnection::isOpen)
                .filter(one -> {
                    Optional<IpAddress> network = network(one);
                    return network.isPresent() && !known.asked(network.get());
                })
                .findFirst();
    }

    private void ask(HostConnection server, Multiaddr address, Tried known) {
        asking = true;
        boolean proves = server.speaks(DialAsker.PROTOCOL);
        Answer answer = new Answer(network(server).orElseThrow(), address, known, proves);
        dialedBackByUdp = null;
        nonce = host().home().random().nextLong();
        StreamUse<DialVerdict> use = proves
                ? new StreamUse<>(new DialAsker(List.of(address), nonce), answer)
                : new StreamUse<>(FirstVersion.asking(host().identity().peerId(), List.of(address)), answer);
        String protocol = proves ? DialAsker.PROTOCOL : FirstVersion.PROTOCOL;
        server.loop().execute(() -> server.open(List.of(protocol), use));
    }

    private final class Answer implements StreamUse.Result<DialVerdict> {
        private final IpAddress network;
        private final Multiaddr address;
        private final Tried known;
        private final boolean proves;
        private DialVerdict.Outcome outcome = DialVerdict.Outcome.NOT_TRIED;

        /** @param proves whether the number has to have come back over a connection of its own */
        Answer(IpAddress network, Multiaddr address, Tried known, boolean proves) {
            this.address = address;
            this.proves = proves;
            this.network = network;
            this.known = known;
        }

        @Override
        public void ready(DialVerdict verdict) {
            // A server that has come by another transport has shown nothing of this address.
            boolean came = Objects.equals(dialedBackByUdp, address.has(MultiaddrProtocol.UDP));
            boolean unproven = proves && verdict.outcome() == DialVerdict.Outcome.REACHED && !came;
            outcome = unproven ? DialVerdict.Outcome.NOT_TRIED : verdict.outcome();
        }

        @Override
        public void ended(String code, String reason) {
            host().home().execute(() -> {
                asking = false;
                host().count("reach-" + outcome.name().toLowerCase(Locale.ROOT).replace('_', '-'));
                boolean open = known.open;
                boolean shut = known.shut;
                long nowNs = host().home().nowNs();
                switch (outcome) {
                    case REACHED -> {
                        known.reachedFrom.add(network);
                        if (proves || known.reachedFrom.size() >= needed()) {
                            known.decided(true, nowNs);
                        }
                    }
                    case UNREACHABLE -> {
                        known.missedFrom.add(network);
                        if (known.missedFrom.size() >= needed()) {
                            proven.remove(address);
                            known.decided(false, nowNs);
                        }
                    }
                    // It has no time for us, or no way there: the next one may.
                    case NOT_TRIED -> known.notTriedFrom.add(network);
                }
                if (known.open != open || known.shut != shut) {
                    tell();
                }
                soon(0);
            });
        }
    }

    private void tell() {
        told = tried.entrySet().stream()
                .filter(one -> one.getValue().open)
                .map(Map.Entry::getKey)
                .filter(address -> !mapped.get().contains(address))
                .filter(address -> seen.by(1).contains(address))
                .toList();
        host().reachedAt("seen", told);
        doubtful = tried.keySet().stream().filter(this::isDoubtful).toList();
        reached = tried.keySet().stream().filter(this::isOpen).toList();
        changed.run();
        watchers.forEach(Runnable::run);
    }

    @Override
    public void end() {
        LinkLoop.Timer timer = next;
        if (timer != null) {
            timer.at(Env.NEVER);
        }
    }
}
