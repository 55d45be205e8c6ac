package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.libp2p.autonat.AutoNatV1Stream;
import dev.starling.internal.libp2p.autonat.DialBackResult;
import dev.starling.internal.libp2p.autonat.DialBackStream;
import dev.starling.internal.libp2p.autonat.DialRequestClient;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.time.Duration;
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
 * The AutoNAT client, which finds out which of this host's addresses are publicly reachable. It asks servers to dial
 * back, from several networks if possible. Reachable addresses are advertised, and unreachable ones are not relied on.
 * Runs on the host's event loop unless a method states otherwise.
 */
final class AutoNatClient implements HostProtocol {
    /** The delay before the first request, because a newly connected peer has other work to do. */
    private static final long INITIAL_DELAY_NS = SECOND;

    private static final long RETRY_NS = 90 * SECOND;
    private static final long REFRESH_NS = 900 * SECOND;
    /** A NAT that has blocked two rounds of dial-backs rarely admits the next one. */
    private static final Backoff BACKOFF = Backoff.of(Duration.ofNanos(RETRY_NS), Duration.ofNanos(REFRESH_NS));
    /** The number of networks that must agree, or fewer if fewer are available. */
    private static final int QUORUM = 3;

    /**
     * The maximum number of servers in a round that decline to dial. It is possible that no server supports the
     * address.
     */
    private static final int NOT_TRIED_MAX = 8;

    /** The number of uncontacted networks whose dial-back must fail, because a single server may lie. */
    private static final int UNSOLICITED_FAILURES_MIN = 2;

    private static final int ADDRESSES_MAX = 4;
    private static final int SERVERS_MAX = 64;

    /** The test state of one address. */
    private static final class AddressState {
        /** The results of the current round, by the server's network. */
        final Set<IpAddress> reachedFrom = new HashSet<>();

        final Set<IpAddress> missedFrom = new HashSet<>();
        final Set<IpAddress> notTriedFrom = new HashSet<>();
        boolean reachable;
        boolean unreachable;
        /**
         * Whether the address was only observed, and does not come from an interface, a port mapping or the
         * application.
         */
        boolean onlyObserved;
        /** The networks that this host had not contacted and whose dial-back failed. See {@link InboundReachabilityCheck}. */
        final Set<IpAddress> unsolicitedFailures = new HashSet<>();
        /** Whether the current round has a verdict. */
        boolean decided;

        int failedRounds;

        /** The start of the next round. It is {@link Env#NEVER} until a server has been asked in this round. */
        long nextNs = Env.NEVER;

        boolean asked(IpAddress network) {
            return reachedFrom.contains(network) || missedFrom.contains(network) || notTriedFrom.contains(network);
        }

        boolean askedAny() {
            return !(reachedFrom.isEmpty() && missedFrom.isEmpty() && notTriedFrom.isEmpty());
        }

        void decided(boolean reached, long nowNs) {
            reachable = reached;
            unreachable = !reached;
            decided = true;
            failedRounds = unreachable && onlyObserved ? failedRounds + 1 : 0;
            nextNs = nowNs + (reachable ? REFRESH_NS : BACKOFF.delayNs(failedRounds));
        }

        void begin() {
            reachedFrom.clear();
            missedFrom.clear();
            notTriedFrom.clear();
            unsolicitedFailures.clear();
            decided = false;
            nextNs = Env.NEVER;
        }
    }

    private final ObservedAddresses observed;
    private final Supplier<List<Multiaddr>> mapped;
    private final Runnable changed;
    private volatile @Nullable ProtocolHost host;
    private final Map<Multiaddr, AddressState> states = new LinkedHashMap<>();
    private final NewPortPause newPorts = new NewPortPause();
    /** The AutoNAT servers, each with its newest connection. */
    private final Map<PeerId, HostConnection> servers = new LinkedHashMap<>();

    /** The observed addresses that are advertised because a dial-back has confirmed them. */
    private List<Multiaddr> advertised = List.of();

    /** The addresses that have accepted an unsolicited inbound connection. */
    private final Set<Multiaddr> proven = new HashSet<>();

    private volatile List<Multiaddr> unconfirmed = List.of();
    private volatile List<Multiaddr> reached = List.of();
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();

    private LinkLoop.@Nullable Timer next;
    private long plannedNs = Env.NEVER;
    /** The handler of the request in flight. */
    private @Nullable VerdictHandler inFlight;
    /** The nonce of the request in flight. */
    private volatile long nonce;

    /** Whether the nonce came back over UDP, or null if it has not come back. */
    private volatile @Nullable Boolean dialedBackByUdp;

    /**
     * @param mapped returns the addresses that the router has mapped, which the port mapper advertises itself
     * @param changed called when an address is found reachable or unreachable
     */
    AutoNatClient(ObservedAddresses observed, Supplier<List<Multiaddr>> mapped, Runnable changed) {
        this.observed = observed;
        this.mapped = mapped;
        this.changed = changed;
    }

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException(
                    "the AutoNAT client has not been added to a host yet; add it to a peer before using it");
        }
        return present;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        next = given.eventLoop().timer(this::ask);
    }

    /**
     * Serves the dial-back stream, which carries the nonce of the request. The server's response alone proves nothing.
     */
    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                DialBackStream.PROTOCOL,
                connection -> new StreamUse<>(DialBackStream.client(), new StreamUse.Result<Long>() {
                    @Override
                    public void ready(Long number) {
                        if (!connection.relayed() && !connection.outbound() && number == nonce) {
                            dialedBackByUdp = connection.localAddress().has(MultiaddrProtocol.UDP);
                        }
                    }

                    @Override
                    public void ended(String code, String reason) {
                        // The verdict arrives on the request stream.
                    }
                }));
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        HostConnection before = servers.get(connection.remote());
        if (before != null && !before.isOpen()) {
            // The host reports no disconnection of either kind if a connection ends just before the next one is
            // established.
            onPartialDisconnect(before);
        }
        if (connection.isOpen() && isServer(connection) && servers.size() < SERVERS_MAX) {
            servers.put(connection.remote(), connection);
        }
        soon(INITIAL_DELAY_NS);
    }

    @Override
    public void disconnected(PeerId peer) {
        servers.remove(peer);
    }

    /** A server with a closed connection would count towards the quorum, but could never be asked. */
    @Override
    public void onPartialDisconnect(HostConnection closed) {
        if (closed.equals(servers.get(closed.remote()))) {
            servers.compute(
                    closed.remote(),
                    (server, before) -> host().connections().stream()
                            .filter(one -> one.remote().equals(server) && one.isOpen() && isServer(one))
                            .reduce((older, newer) -> newer)
                            .orElse(null));
        }
    }

    @Override
    public void hostChanged() {
        if (host != null) {
            soon(INITIAL_DELAY_NS);
        }
    }

    private void soon(long inNs) {
        if (inFlight == null) {
            plan(host().eventLoop().nowNs() + inNs);
        }
    }

    /** Schedules the next check, unless an earlier one is scheduled. */
    private void plan(long atNs) {
        LinkLoop.Timer timer = next;
        if (timer != null && atNs < plannedNs) {
            plannedNs = atNs;
            timer.at(atNs);
        }
    }

    /** Returns whether a connected peer offers to test addresses. */
    static boolean isServer(HostConnection connection) {
        return !connection.relayed()
                && (connection.supportsProtocol(DialRequestClient.PROTOCOL)
                        || connection.supportsProtocol(AutoNatV1Stream.PROTOCOL));
    }

    /** Returns whether an address has been found unreachable. */
    boolean isUnreachable(Multiaddr address) {
        AddressState state = states.get(address);
        return state != null && state.unreachable;
    }

    /** Returns whether a dial-back to an address has succeeded. */
    boolean isReachable(Multiaddr address) {
        AddressState state = states.get(address);
        return state != null && state.reachable;
    }

    /**
     * Returns whether an address is only an observed NAT address without a port mapping. A successful dial-back to it
     * proves little, because an address-restricted NAT admits the servers that this host has contacted.
     */
    boolean isOnlyObserved(Multiaddr address) {
        AddressState state = states.get(address);
        return state != null && state.onlyObserved && !mapped.get().contains(address);
    }

    /** Returns whether any address is reachable for peers that this host has not contacted. */
    boolean anyReachable() {
        return states.keySet().stream().anyMatch(address -> isReachable(address) && !isUnconfirmed(address));
    }

    private boolean isUnconfirmed(Multiaddr address) {
        return isReachable(address) && isOnlyObserved(address) && !proven.contains(address);
    }

    /**
     * Returns the advertised addresses that only previously contacted peers have reached so far. May be called from any
     * thread.
     */
    List<Multiaddr> unconfirmed() {
        return unconfirmed;
    }

    /** Returns the addresses at which a dial-back has succeeded. May be called from any thread. */
    List<Multiaddr> reached() {
        return reached;
    }

    /** Records an unsolicited inbound connection at an address. */
    void unsolicitedSucceeded(Multiaddr address) {
        if (proven.add(address)) {
            publishVerdicts();
        }
    }

    /** Records a failed dial-back from a network that this host had not contacted. */
    void unsolicitedFailed(Multiaddr address, IpAddress network) {
        AddressState state = states.get(address);
        if (state != null
                && isUnconfirmed(address)
                && state.unsolicitedFailures.add(network)
                && state.unsolicitedFailures.size() >= UNSOLICITED_FAILURES_MIN) {
            state.decided(false, host().eventLoop().nowNs());
            // Postpone the next round, because the contacted servers would report the address as reachable again.
            state.nextNs = host().eventLoop().nowNs() + REFRESH_NS;
            publishVerdicts();
            soon(0);
        }
    }

    /**
     * Adds a callback that runs on the host's event loop whenever a verdict may have changed. Returns a task that
     * removes it. May be called from any thread.
     */
    Runnable watch(Runnable watcher) {
        watchers.add(watcher);
        return () -> watchers.remove(watcher);
    }

    /** Returns the number of networks that must agree. */
    private int needed() {
        long networks =
                servers.values().stream().map(AutoNatClient::network).distinct().count();
        return (int) Math.min(QUORUM, Math.max(1, networks));
    }

    private static Optional<IpAddress> network(HostConnection connection) {
        return connection.remoteAddress().endpoint().map(Endpoint::ip).map(IpAddress::prefix);
    }

    private List<Multiaddr> candidates() {
        List<Multiaddr> all = new ArrayList<>(mapped.get());
        observed.confirmed().stream().filter(address -> !all.contains(address)).forEach(all::add);
        host().addressesFor(RelayClient.ANYWHERE).stream()
                .filter(ObservedAddresses::isPublic)
                // An address that is advertised only because it was observed is no candidate once the observations end.
                .filter(address -> !advertised.contains(address))
                .filter(address -> !all.contains(address))
                .forEach(all::add);
        return ObservedAddresses.withOneIpv6Address(all).stream()
                .limit(ADDRESSES_MAX)
                .toList();
    }

    private void ask() {
        plannedNs = Env.NEVER;
        List<Multiaddr> candidates = candidates();
        proven.retainAll(observed.observedByAtLeast(1));
        if (states.keySet().retainAll(candidates)) {
            publishVerdicts();
        }
        long nowNs = host().eventLoop().nowNs();
        long soonestNs = Env.NEVER;
        for (Multiaddr address : candidates) {
            AddressState state = states.computeIfAbsent(address, none -> new AddressState());
            if (!advertised.contains(address)) {
                state.onlyObserved = !host().addressesFor(RelayClient.ANYWHERE).contains(address);
            }
            if (state.nextNs <= nowNs) {
                state.begin();
            }
            long pauseEndNs = newPortAt(address, state).map(newPorts::endNs).orElse(nowNs);
            if (nowNs < pauseEndNs) {
                soonestNs = Math.min(soonestNs, pauseEndNs);
                continue;
            }
            if (!state.decided) {
                Optional<HostConnection> server = server(state);
                if (server.isPresent()) {
                    ask(server.get(), address, state);
                    return;
                }
                noServersLeft(state, nowNs);
            }
            soonestNs = Math.min(soonestNs, state.nextNs);
        }
        plan(soonestNs);
    }

    /** Returns the IP address of an address that was only observed and has never had a verdict. */
    private Optional<IpAddress> newPortAt(Multiaddr address, AddressState state) {
        boolean isNew = isOnlyObserved(address) && !state.reachable && !state.unreachable;
        return isNew ? address.endpoint().map(Endpoint::ip) : Optional.empty();
    }

    /**
     * Decides with the available results when no server is left. Without any result, the next server that connects is
     * asked immediately.
     */
    private void noServersLeft(AddressState state, long nowNs) {
        boolean before = state.unreachable;
        if (state.reachedFrom.isEmpty() && !state.missedFrom.isEmpty()) {
            state.decided(false, nowNs);
        } else if (state.nextNs == Env.NEVER && state.askedAny()) {
            state.nextNs = nowNs + (state.reachable ? REFRESH_NS : RETRY_NS);
        }
        if (state.unreachable != before) {
            publishVerdicts();
        }
    }

    /** Returns a server in a network that has not been asked about this address. */
    private Optional<HostConnection> server(AddressState state) {
        if (state.notTriedFrom.size() >= NOT_TRIED_MAX) {
            return Optional.empty();
        }
        return servers.values().stream()
                .filter(HostConnection::isOpen)
                .filter(one -> {
                    Optional<IpAddress> network = network(one);
                    return network.isPresent() && !state.asked(network.get());
                })
                .findFirst();
    }

    private void ask(HostConnection server, Multiaddr address, AddressState state) {
        boolean proves = server.supportsProtocol(DialRequestClient.PROTOCOL);
        VerdictHandler answer = new VerdictHandler(network(server).orElseThrow(), address, state, proves);
        inFlight = answer;
        dialedBackByUdp = null;
        nonce = host().eventLoop().random().nextLong();
        StreamUse<DialBackResult> use = proves
                ? new StreamUse<>(new DialRequestClient(List.of(address), nonce), answer)
                : new StreamUse<>(AutoNatV1Stream.client(host().identity().peerId(), List.of(address)), answer);
        String protocol = proves ? DialRequestClient.PROTOCOL : AutoNatV1Stream.PROTOCOL;
        server.loop().execute(() -> server.open(List.of(protocol), use));
    }

    private final class VerdictHandler implements StreamUse.Result<DialBackResult> {
        private final IpAddress network;
        private final Multiaddr address;
        private final AddressState state;
        private final boolean proves;
        private DialBackResult.Outcome outcome = DialBackResult.Outcome.NOT_TRIED;

        /** @param proves whether the nonce must have come back on a separate connection (AutoNAT v2) */
        VerdictHandler(IpAddress network, Multiaddr address, AddressState state, boolean proves) {
            this.address = address;
            this.proves = proves;
            this.network = network;
            this.state = state;
        }

        @Override
        public void ready(DialBackResult verdict) {
            // A dial-back over another transport proves nothing about this address.
            boolean came = Objects.equals(dialedBackByUdp, address.has(MultiaddrProtocol.UDP));
            boolean unproven = proves && verdict.outcome() == DialBackResult.Outcome.REACHED && !came;
            outcome = unproven ? DialBackResult.Outcome.NOT_TRIED : verdict.outcome();
        }

        @Override
        public void ended(String code, String reason) {
            host().eventLoop().execute(() -> {
                inFlight = null;
                host().incrementCounter("reach-"
                        + outcome.name().toLowerCase(Locale.ROOT).replace('_', '-'));
                boolean reachable = state.reachable;
                boolean unreachable = state.unreachable;
                long nowNs = host().eventLoop().nowNs();
                switch (outcome) {
                    case REACHED -> {
                        state.reachedFrom.add(network);
                        if (proves || state.reachedFrom.size() >= needed()) {
                            state.decided(true, nowNs);
                        }
                    }
                    case UNREACHABLE -> {
                        newPortAt(address, state).ifPresent(ip -> newPorts.onFailure(ip, nowNs));
                        state.missedFrom.add(network);
                        if (state.missedFrom.size() >= needed()) {
                            proven.remove(address);
                            state.decided(false, nowNs);
                        }
                    }
                    // The server is busy or cannot dial the address, so try the next one.
                    case NOT_TRIED -> state.notTriedFrom.add(network);
                }
                if (state.reachable != reachable || state.unreachable != unreachable) {
                    publishVerdicts();
                }
                soon(0);
            });
        }
    }

    private void publishVerdicts() {
        advertised = states.entrySet().stream()
                .filter(one -> one.getValue().reachable)
                .map(Map.Entry::getKey)
                .filter(address -> !mapped.get().contains(address))
                .filter(address -> observed.observedByAtLeast(1).contains(address))
                .toList();
        host().setExternalAddresses("seen", advertised);
        unconfirmed = states.keySet().stream().filter(this::isUnconfirmed).toList();
        reached = states.keySet().stream().filter(this::isReachable).toList();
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
