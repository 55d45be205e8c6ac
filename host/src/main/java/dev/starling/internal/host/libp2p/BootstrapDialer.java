package dev.starling.internal.host.libp2p;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.bootstrap.BootstrapFallback;
import dev.starling.internal.host.connect.ConnectFailure;
import dev.starling.internal.host.connect.ConnectRequest;
import dev.starling.internal.host.connect.DialOutcome;
import dev.starling.internal.host.problems.BootstrapProblems;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.libp2p.liveness.DialSchedule;
import dev.starling.internal.libp2p.liveness.DialSchedule.Pace;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.protocol.LinkLoop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Dials all bootstrap peers at startup, and again with exponential backoff while there are too few connections. The
 * addresses of a DNS name are dialed as they resolve. If the names do not lead to a peer soon, the {@link BootstrapFallback} is dialed
 * too. Runs on the host's event loop.
 */
final class BootstrapDialer {
    private static final long INITIAL_BACKOFF_NS = 2 * SECOND;
    private static final Pace PACE = new Pace(INITIAL_BACKOFF_NS, 300 * SECOND);
    /** The pace without any connection, when only the bootstrap peers can help. */
    private static final Pace ISOLATED_PACE = new Pace(INITIAL_BACKOFF_NS, 30 * SECOND);

    private static final long DIAL_TIMEOUT_NS = 30 * SECOND;
    /** The head start of the DNS names. Resolving a nested list and dialing it takes about a second. */
    private static final long FALLBACK_AFTER_NS = 3 * SECOND;

    /**
     * The maximum number of peers dialed in one round, because a dnsaddr list is controlled by its owner and may be
     * long.
     */
    private static final int PEERS_MAX = 32;

    private static final int ANSWERED_MAX = 1024;
    private static final String RETRYING = "; retrying periodically";
    private static final String DNS_REMEDY = "check the name and this machine's DNS settings";
    private static final String PUBLIC_REMEDY =
            "if this machine is online, the public IPFS network's bootstrap nodes may be gone;"
                    + " run 'starling seed --all' on a public machine, and use it with 'starling init HOST' or as the bootstrap peer";

    private volatile List<Multiaddr> addresses;
    private final List<Multiaddr> remembered;
    private int minConnections;
    private final IntSupplier connections;
    private final Predicate<PeerId> connected;
    private final NameResolver resolver;
    private final BiConsumer<ConnectRequest, ConnectRequests.Callback> connect;
    private final Runnable dialed;
    private final LinkLoop home;
    private final PeerBook book;
    private final LinkLoop.Timer timer;
    private final LinkLoop.Timer fallbackTimer;
    /** The peer ids, and the addresses without one, that this round has dialed. */
    private final Set<Object> dialedInRound = new HashSet<>();

    private final DialSchedule schedule = new DialSchedule();
    /**
     * The peer that responded at each address without a peer id, so that it is not dialed again while it is connected.
     */
    private final Map<Multiaddr, PeerId> peersByAddress = new HashMap<>();

    /** The addresses at which a peer with a different id responded, each with its warning message. */
    private final Map<Multiaddr, String> wrongPeerWarnings = new LinkedHashMap<>();

    /** The addresses at which bootstrap peers have responded, each with its peer id. */
    private final Set<Multiaddr> reachedAt = new HashSet<>();

    private final Consumer<? super String> onWrongPeer;
    private final ProblemLog log;
    private volatile BootstrapProblems problems;
    /** The configured name of each address that the latest lookup has returned. */
    private final Map<Multiaddr, Multiaddr> namesByAddress = new HashMap<>();

    private int connectionsBefore;
    private boolean begun;
    private boolean waiting;
    private boolean paused;
    private boolean fallbackPending;
    /** Whether the host needs a bootstrap peer as its relay, which no other connection can replace. */
    private boolean relayMissing;
    /** Whether the host needs each bootstrap peer, because other peers look for it there. */
    private boolean allNeeded;

    private int open;
    private long rounds;
    private long reached;
    private long failed;
    private long nextRoundNs;

    /** The cause of the last failed dial with its remedy, as the end of the diagnosis. */
    private volatile @Nullable String problem;
    /** The reason why a name has no address. */
    private volatile @Nullable String dnsProblem;

    private volatile boolean fallbackFailed;

    /**
     * The services that the host provides.
     *
     * @param connections returns the number of connections
     * @param connected tests whether a peer is connected
     * @param dialed called when a round of dials has finished
     */
    record HostServices(
            LinkLoop home,
            NameResolver resolver,
            PeerBook book,
            IntSupplier connections,
            Predicate<PeerId> connected,
            BiConsumer<ConnectRequest, ConnectRequests.Callback> connect,
            Runnable dialed) {}

    /**
     * @param remembered the addresses that an earlier run has reached
     * @param minConnections the number of connections below which the bootstrap peers are dialed again
     * @param onWrongPeer receives a warning if an address has the wrong peer id
     */
    BootstrapDialer(
            List<Multiaddr> addresses,
            List<Multiaddr> remembered,
            int minConnections,
            Consumer<? super String> onWrongPeer,
            ProblemLog log,
            HostServices services) {
        this.onWrongPeer = onWrongPeer;
        this.addresses = List.copyOf(addresses);
        this.remembered = remembered;
        this.minConnections = minConnections;
        home = services.home();
        resolver = services.resolver();
        connections = services.connections();
        connected = services.connected();
        connect = services.connect();
        dialed = services.dialed();
        book = services.book();
        timer = home.timer(this::due);
        fallbackTimer = home.timer(this::dialFallback);
        this.log = log;
        problems = new BootstrapProblems(log, home, addresses, connected, () -> connections.getAsInt() == 0);
    }

    ProblemLog log() {
        return log;
    }

    /** Starts the first round. Called when the host is listening and may dial. */
    void begin() {
        if (!addresses.isEmpty() && !begun) {
            begun = true;
            round();
        }
    }

    /** Returns the configured addresses. Any thread may call this. */
    List<Multiaddr> addresses() {
        return addresses;
    }

    /** Replaces the addresses, and dials the new ones. Any thread may call this. */
    void replace(List<Multiaddr> next, int threshold) {
        boolean changed = !next.equals(addresses);
        addresses = List.copyOf(next);
        home.execute(() -> {
            minConnections = threshold;
            if (changed) {
                restart();
            } else {
                reschedule();
            }
        });
    }

    private void restart() {
        stop();
        peersByAddress.keySet().removeIf(address -> !addresses.contains(configured(address)));
        reachedAt.removeIf(address ->
                address.peerId().filter(this::includes).isEmpty() && !addresses.contains(configured(address)));

        wrongPeerWarnings.clear();
        problem = null;
        dnsProblem = null;
        waiting = false;
        problems = new BootstrapProblems(log, home, addresses, connected, () -> connections.getAsInt() == 0);
        schedule.restart();
        begin();
    }

    /** Starts no further round until {@link #resume} is called. */
    void pause() {
        paused = true;
        waiting = false;
        timer.at(Env.NEVER);
    }

    /** Ends a pause with an immediate round, whatever the number of connections. */
    void resume() {
        paused = false;
        schedule.restart();
        if (begun && open == 0) {
            round();
        }
    }

    /** Returns whether a peer is known to be a bootstrap peer. */
    boolean includes(PeerId peer) {
        return peersByAddress.containsValue(peer)
                || addresses.stream().anyMatch(address -> address.peerId().equals(Optional.of(peer)));
    }

    /** Returns whether an address is a circuit through a bootstrap peer, at an address where that peer has responded. */
    boolean relays(Multiaddr address) {
        return address.has(MultiaddrProtocol.P2P_CIRCUIT)
                && reachedAt.stream().anyMatch(relay -> address.toString().startsWith(relay + "/p2p-circuit"));
    }

    /** Returns whether a further bootstrap peer may connect: a round is in progress, or the host has no connection. */
    boolean isJoining() {
        return open > 0 || (begun && connections.getAsInt() == 0 && wrongPeerWarnings.size() < addresses.size());
    }

    /** Dials like a host without connections, until a bootstrap peer is connected. */
    void onRelayLost() {
        relayMissing = minConnections > 0;
        reschedule();
    }

    void setAllNeeded(boolean needed) {
        allNeeded = needed;
        reschedule();
    }

    private boolean isNeededPeerMissing() {
        return allNeeded && minConnections > 0 && !problems.areAllConnected();
    }

    void onNetworkChange() {
        schedule.restart();
        if (waiting && open == 0) {
            scheduleRound(0);
        }
    }

    /** Shortens the backoff of a host without connections, because a caller is waiting for the network. */
    void hurry() {
        if (waiting && connections.getAsInt() == 0 && nextRoundNs - home.nowNs() > INITIAL_BACKOFF_NS) {
            scheduleRound(INITIAL_BACKOFF_NS);
        }
    }

    private void scheduleRound(long delayNs) {
        nextRoundNs = home.nowNs() + delayNs;
        timer.at(nextRoundNs);
    }

    /** Returns a human-readable diagnosis if the host has bootstrap addresses but no connection. Any thread may call this. */
    Optional<String> diagnosis() {
        List<Multiaddr> configured = addresses;
        if (configured.isEmpty() || connections.getAsInt() > 0) {
            return Optional.empty();
        }
        String dial = problem;
        String dns = dnsProblem;
        String cause;
        if (dns == null) {
            cause = dial == null ? unanswered(configured.getFirst() + ": no answer yet") : dial;
        } else {
            cause = (dial == null ? "" : dial + "; a name has no address") + unresolved(dns);
        }
        return Optional.of("no bootstrap peer is connected" + cause
                + (fallbackFailed ? "; the other known peers cannot be reached either" : ""));
    }

    /** Describes each bootstrap peer that cannot be reached. Any thread may call this. */
    List<String> unreachable() {
        return problems.unreachable();
    }

    private String unanswered(String reason) {
        String needed = addresses.stream().allMatch(address -> address.has(MultiaddrProtocol.QUIC_V1))
                ? "UDP to its port, or add its TCP address"
                : "outbound connections to its port; some allow only ports 80 and 443";
        return withRemedy(reason, "check that one is running and that this network allows " + needed);
    }

    /** The user can do nothing about the public network's nodes and names. */
    private String withRemedy(String reason, String remedy) {
        return " (" + reason + "): "
                + (addresses.stream().allMatch(BootstrapFallback::isPublic) ? PUBLIC_REMEDY : remedy);
    }

    /** Schedules or cancels the next round after the number of connections has changed. */
    void reschedule() {
        problems.connectionsChanged();
        if (!begun || paused || open > 0) {
            return;
        }
        int count = connections.getAsInt();
        relayMissing = relayMissing && !isBootstrapPeerConnected();
        boolean alone = count == 0 || relayMissing || isNeededPeerMissing();
        boolean lostAll = alone && connectionsBefore > 0;
        connectionsBefore = alone ? 0 : count;
        if (count >= minConnections && !relayMissing && !isNeededPeerMissing()) {
            schedule.restart();
            waiting = false;
            timer.at(Env.NEVER);
        } else if (!waiting || lostAll) {
            waiting = true;
            // Losing all connections resets the backoff, however long the host has been waiting for more peers.
            if (lostAll) {
                schedule.restart();
            }
            Pace pace = alone ? ISOLATED_PACE : PACE;
            schedule.attempted(pace, home.nowNs(), home.random());
            scheduleRound(schedule.dueNs(pace) - home.nowNs());
        }
    }

    private void due() {
        waiting = false;
        if (connections.getAsInt() < minConnections || relayMissing || isNeededPeerMissing()) {
            round();
        } else {
            reschedule();
        }
    }

    private void round() {
        rounds++;
        open++;
        List<Multiaddr> named =
                addresses.stream().filter(NameResolver::hasDnsName).toList();
        List<Multiaddr> plain = addresses.stream()
                .filter(address -> !NameResolver.hasDnsName(address))
                .toList();
        dialedInRound.clear();
        namesByAddress.clear();
        dial(plain, /* configured= */ true);
        if (!named.isEmpty()) {
            resolve(named, plain.isEmpty());
        }
        dialFinished();
    }

    private void resolve(List<Multiaddr> named, boolean onlyNames) {
        open++;
        fallbackPending = true;
        fallbackTimer.at(home.nowNs() + FALLBACK_AFTER_NS);
        if (problem == null && dnsProblem == null && onlyNames) {
            dnsProblem = named.getFirst() + ": the name servers have not answered yet";
        }
        resolver.resolve(named, DIAL_TIMEOUT_NS, this::resolved, answer -> {
            if (onlyNames && answer.all().isEmpty()) {
                // Nothing was dialed, so an earlier round's failure is outdated.
                problem = null;
            }
            recordNames(named, answer);
            dialFinished();
        });
    }

    private void resolved(Multiaddr name, List<Multiaddr> found) {
        dnsProblem = null;
        found.forEach(address -> namesByAddress.put(address, name));
        dial(found, /* configured= */ true);
    }

    private void dialFallback() {
        fallbackPending = false;
        fallbackTimer.at(Env.NEVER);
        boolean joined = isBootstrapPeerConnected() || connections.getAsInt() >= Math.max(1, minConnections);
        if (begun && !paused && !joined) {
            dial(BootstrapFallback.addresses(addresses, remembered, book, home.nowNs()), /* configured= */ false);
        }
    }

    private boolean isBootstrapPeerConnected() {
        return reachedAt.stream()
                .anyMatch(address -> address.peerId().filter(connected).isPresent());
    }

    private void recordNames(List<Multiaddr> named, NameResolver.Result answer) {
        for (Multiaddr name : named) {
            List<Multiaddr> found = answer.found().getOrDefault(name, List.of());
            found.stream()
                    .flatMap(address ->
                            address.peerId().or(() -> Optional.ofNullable(peersByAddress.get(address))).stream())
                    .filter(connected)
                    .findFirst()
                    .ifPresent(peer -> problems.reached(name, peer));
            if (found.isEmpty()) {
                String reason = answer.problemsByName().getOrDefault(name, List.of()).stream()
                        .findFirst()
                        .orElse(name + ": no address was found");
                dnsProblem = reason;
                problems.failed(name, unresolved(reason) + RETRYING);
            }
        }
    }

    private Multiaddr configured(Multiaddr dialed) {
        return namesByAddress.getOrDefault(dialed, dialed);
    }

    private String unresolved(String reason) {
        return withRemedy(reason, DNS_REMEDY);
    }

    private void dial(List<Multiaddr> found, boolean configured) {
        Map<PeerId, List<Multiaddr>> byPeer = new LinkedHashMap<>();
        List<Multiaddr> unnamed = new ArrayList<>();
        for (Multiaddr address : found) {
            address.peerId()
                    .ifPresentOrElse(
                            id -> byPeer.computeIfAbsent(id, none -> new ArrayList<>())
                                    .add(address),
                            () -> unnamed.add(address));
        }
        byPeer.forEach((peer, to) -> {
            if (connected.test(peer)) {
                return;
            }
            if (!configured) {
                requestConnection(oneRound(Optional.of(peer), to), new FallbackCallback());
            } else if (hasRoomFor(peer)) {
                dialConfigured(Optional.of(peer), to);
            }
        });
        // Addresses without a peer id may belong to different peers, so each is dialed separately.
        for (Multiaddr address : unnamed) {
            PeerId before = peersByAddress.get(address);
            if ((before == null || !connected.test(before)) && hasRoomFor(address)) {
                dialConfigured(Optional.empty(), List.of(address));
            }
        }
    }

    private boolean hasRoomFor(Object peerOrAddress) {
        return dialedInRound.contains(peerOrAddress)
                || (dialedInRound.size() < PEERS_MAX && dialedInRound.add(peerOrAddress));
    }

    private void dialConfigured(Optional<PeerId> peer, List<Multiaddr> to) {
        requestConnection(oneRound(peer, to).with(ConnectRequest.Option.TRUSTED), new DialCallback(peer, to));
    }

    private static ConnectRequest oneRound(Optional<PeerId> peer, List<Multiaddr> to) {
        return new ConnectRequest(peer, to, DIAL_TIMEOUT_NS).with(ConnectRequest.Option.ONE_ROUND);
    }

    private void requestConnection(ConnectRequest request, ConnectRequests.Callback callback) {
        open++;
        connect.accept(request, callback);
    }

    /** The result of dialing a peer that is not configured, whose failure is therefore not the cause to report. */
    private final class FallbackCallback implements ConnectRequests.Callback {
        @Override
        public void reached(HostedConnection connection) {
            reached++;
            fallbackFailed = false;
            dialFinished();
        }

        @Override
        public void failed(ConnectFailure failure) {
            failed++;
            fallbackFailed = connections.getAsInt() == 0;
            dialFinished();
        }
    }

    private final class DialCallback implements ConnectRequests.Callback {
        private final Optional<PeerId> peer;
        private final List<Multiaddr> to;
        private boolean handshakeFailed;

        private DialCallback(Optional<PeerId> peer, List<Multiaddr> to) {
            this.peer = peer;
            this.to = to;
        }

        private void examine(List<Attempt> attempts) {
            for (Attempt attempt : attempts) {
                handshakeFailed |=
                        DialOutcome.of(attempt) == DialOutcome.REJECTED && !CloseCode.REFUSED.is(attempt.code());
                // Other attempted addresses come from the peer store and are not configuration errors.
                to.stream()
                        .filter(address ->
                                address.withoutPeerId().equals(attempt.address().withoutPeerId()))
                        .filter(address -> CloseCode.WRONG_PEER.isAtAnyLayer(attempt.code()))
                        .forEach(address -> reportWrongPeer(address, attempt.reason()));
            }
        }

        @Override
        public void reached(HostedConnection connection) {
            reached++;
            problem = null;
            fallbackFailed = false;
            if (peersByAddress.size() >= ANSWERED_MAX || reachedAt.size() >= ANSWERED_MAX) {
                peersByAddress.clear();
                reachedAt.clear();
            }
            to.forEach(address -> reachedAt.add(address.withPeerId(connection.remote())));
            to.forEach(wrongPeerWarnings::remove);
            to.forEach(address -> problems.reached(configured(address), connection.remote()));
            if (peer.isEmpty()) {
                to.forEach(address -> peersByAddress.put(address, connection.remote()));
            }
            dialFinished();
        }

        @Override
        public void failed(ConnectFailure failure) {
            failed++;
            examine(failure.attempts());
            String reason = String.valueOf(failure.cause().getMessage());
            // A failed handshake shows that the network works, and it names its own remedy.
            String cause = handshakeFailed ? " (" + reason + ")" : unanswered(reason);
            problem = wrongPeerWarnings.isEmpty() ? cause : ": " + String.join("; ", wrongPeerWarnings.values());
            to.forEach(address -> problems.failed(configured(address), cause + RETRYING));
            for (Multiaddr address : to) {
                String wrongPeer = wrongPeerWarnings.get(address);
                if (wrongPeer != null) {
                    problems.wrongPeer(configured(address), wrongPeer);
                }
            }
            dialFinished();
        }
    }

    private void reportWrongPeer(Multiaddr address, String reason) {
        String warning = "the peer id in " + address + " does not match the peer at that address (" + reason
                + "); use the address that the peer prints now. A peer keeps its id only with a key or a state folder";
        if (wrongPeerWarnings.size() < PEERS_MAX && wrongPeerWarnings.putIfAbsent(address, warning) == null) {
            onWrongPeer.accept(warning);
        }
    }

    private void dialFinished() {
        if (open == 1 && fallbackPending) {
            dialFallback();
        }
        open--;
        reschedule();
        if (open == 0) {
            dialed.run();
        }
    }

    /** Stops dialing. */
    void stop() {
        begun = false;
        problems.cancel();
        timer.at(Env.NEVER);
        fallbackTimer.at(Env.NEVER);
    }

    /** Adds this object's counters to {@code all}. */
    void counters(Map<String, Long> all) {
        if (!addresses.isEmpty()) {
            all.put("bootstrap.rounds", rounds);
            all.put("bootstrap.reached", reached);
            all.put("bootstrap.failed", failed);
        }
        if (!wrongPeerWarnings.isEmpty()) {
            all.put("bootstrap.wrong-peer", (long) wrongPeerWarnings.size());
        }
    }
}
