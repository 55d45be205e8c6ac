package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.libp2p.dcutr.HolePunchPlan;
import dev.starling.internal.libp2p.dcutr.HolePunchStream;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades relayed connections to direct ones with DCUtR. Both peers dial each other at the same time, so each NAT
 * treats the other peer's packets as responses. Runs on the host's event loop unless a method states otherwise.
 */
final class HolePuncher implements HostProtocol, Liveness.Punching {
    /** In field measurements, 97.6 % of successful hole punches succeed at the first attempt (arXiv 2510.27500). */
    private static final int ATTEMPTS = 3;

    private static final Duration DIRECT_DIAL_TIMEOUT = Duration.ofSeconds(5);
    /**
     * The head start of a plain dial. A public address that is silent for this long is assumed to be firewalled, but
     * its dial continues.
     */
    private static final long DIRECT_HEAD_START_NS = 1_000_000_000L;

    private static final Duration PUNCH_TIMEOUT = Duration.ofSeconds(6);
    private static final int ADDRESSES_MAX = 8;
    private static final int PORT_MIN = 1024;

    private final DialRateLimit dialRateLimit = new DialRateLimit();
    private final ObservedAddresses observed;
    private final PathTracker paths;
    private volatile @Nullable ProtocolHost host;
    /** The upgrade of each peer's newest relayed connection. An older connection may have a failed path. */
    private final Map<PeerId, Upgrade> upgrades = new HashMap<>();

    private final PunchBackoff backoff = new PunchBackoff(/* soon= */ false);
    /** The peers that this host is dialing at their request, with at most one dial each. Accessed from any thread. */
    private final Set<PeerId> responding = ConcurrentHashMap.newKeySet();

    HolePuncher(ObservedAddresses observed, PathTracker paths) {
        this.observed = observed;
        this.paths = paths;
    }

    private ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("this protocol has not been added to a host yet");
        }
        return present;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(HolePunchStream.PROTOCOL, this::respond);
    }

    /**
     * Returns the addresses to offer: the known public addresses, those that even a single peer has observed, and
     * guesses.
     */
    private List<Multiaddr> candidateAddresses() {
        List<Multiaddr> all = new ArrayList<>(observed.observedByAtLeast(1));
        Stream.concat(host().addressesFor(RelayClient.ANYWHERE).stream(), observed.guessed().stream())
                .filter(ObservedAddresses::isPublic)
                .filter(address -> !all.contains(address))
                .forEach(all::add);
        return ObservedAddresses.withOneIpv6Address(all).stream()
                .limit(ADDRESSES_MAX)
                .toList();
    }

    private volatile List<Multiaddr> offered = List.of();

    // ---- the responder, which dialed the relayed connection

    /** Serves a DCUtR stream. Runs on the connection's event loop. */
    private StreamUse<?> respond(HostConnection connection) {
        PeerId peer = connection.remote();
        boolean allowed = connection.relayed() ? connection.outbound() : StarlingPeers.isStarling(connection);
        return new StreamUse<>(
                HolePunchStream.responder(allowed ? missingFrom(connection, offered) : List.of()),
                new StreamUse.Result<HolePunchPlan>() {
                    @Override
                    public void ready(HolePunchPlan plan) {
                        if (!allowed || !responding.add(peer)) {
                            return;
                        }
                        List<Multiaddr> to = toBeDialed(missingFrom(connection, plan.addresses()), connection);
                        if (to.isEmpty()) {
                            responding.remove(peer);
                        } else {
                            host().eventLoop().execute(() -> {
                                paths.punchStarted(peer, /* sprayed= */ false);
                                if (!connection.relayed()) {
                                    Liveness.of(host()).onDialingBeside(connection);
                                }
                            });
                            host().connectDirectly(peer, to, true, PUNCH_TIMEOUT, new ResponderDial(peer));
                        }
                    }

                    @Override
                    public void ended(String code, String reason) {
                        host().incrementCounter(code.equals(StreamUse.DONE) ? "punch-answered" : code);
                    }
                });
    }

    /** Returns the addresses that would add a path: all for a circuit, and those of the other transport for a direct connection. */
    private static List<Multiaddr> missingFrom(HostConnection connection, List<Multiaddr> addresses) {
        boolean udp = connection.remoteAddress().has(MultiaddrProtocol.UDP);
        return addresses.stream()
                .filter(address -> connection.relayed() || address.has(MultiaddrProtocol.UDP) != udp)
                .toList();
    }

    /**
     * Filters the addresses from an untrusted peer. It allows only public addresses, no well-known ports, and one IP
     * address for each family.
     *
     * @param by the connection on which the addresses were received
     */
    static List<Multiaddr> safeToDial(List<Multiaddr> claimed, HostConnection by) {
        Optional<IpAddress> source =
                by.remoteAddress().endpoint().map(Endpoint::ip).or(() -> PeerBook.UNKNOWN_SOURCE);
        Map<Boolean, IpAddress> ipByFamily = new HashMap<>();
        return claimed.stream()
                .filter(ObservedAddresses::isPublic)
                .filter(address -> PeerBook.acceptable(address, source))
                .filter(address -> address.endpoint()
                        .filter(at -> at.port() >= PORT_MIN)
                        .filter(at -> at.ip()
                                .equals(ipByFamily.computeIfAbsent(at.ip().v4(), family -> at.ip())))
                        .isPresent())
                .distinct()
                .limit(ADDRESSES_MAX)
                .toList();
    }

    /** Filters and rate-limits the addresses to dial. May be called from any thread. */
    private List<Multiaddr> toBeDialed(List<Multiaddr> claimed, HostConnection by) {
        List<Multiaddr> worth = safeToDial(claimed, by);
        List<Multiaddr> may = dialRateLimit.take(worth, by.loop().nowNs());
        if (may.size() < worth.size()) {
            host().incrementCounter("punch-place-spared");
        }
        return may;
    }

    /** Runs on the connection's event loop. */
    @Override
    public void opened(HostConnection connection) {
        if (!connection.relayed()) {
            dialRateLimit.answered(connection.remoteAddress());
        }
    }

    private final class ResponderDial implements ProtocolHost.ConnectCallback {
        private final PeerId peer;

        ResponderDial(PeerId peer) {
            this.peer = peer;
        }

        @Override
        public void connected(HostConnection connection) {
            responding.remove(peer);
            paths.punched(connection, /* sprayed= */ false);
            host().incrementCounter("punch-dialed");
        }

        @Override
        public void failed(PeerException why) {
            responding.remove(peer);
            paths.punchEnded(peer);
            host().incrementCounter("punch-dialed-failed");
        }
    }

    // ---- the initiator, which accepted the relayed connection

    @Override
    public void identified(HostConnection connection, Identified identified) {
        offered = candidateAddresses();
        Upgrade before = upgrades.get(connection.remote());
        if (!connection.relayed() || connection.outbound()) {
            return;
        }
        List<Multiaddr> listenAddresses = identified.message().listenAddresses();
        if (before == null || before.interrupted || before.connection.number() < connection.number()) {
            replaceUpgrade(connection).begin(listenAddresses);
        } else if (before.connection.equals(connection)) {
            before.onPush(listenAddresses);
        }
    }

    /** Restarts hole punching because the direct connection to this peer has failed. */
    @Override
    public void restart(PeerId peer) {
        host().connections().stream()
                .filter(one -> one.remote().equals(peer) && one.relayed() && !one.outbound() && one.isOpen())
                .max(Comparator.comparingLong(HostConnection::number))
                .ifPresent(relayed -> {
                    replaceUpgrade(relayed).punch(1);
                    host().findProtocol(UdpTraversalService.class).ifPresent(traversal -> traversal.begin(relayed));
                });
    }

    /** Makes one attempt. Only Starling accepts DCUtR on a direct connection. */
    @Override
    public void punchBeside(HostConnection direct) {
        List<Multiaddr> own = missingFrom(direct, candidateAddresses());
        if (!own.isEmpty() && StarlingPeers.isStarling(direct)) {
            new Upgrade(direct).open(own, /* attempt= */ 1);
        }
    }

    /**
     * Starts again on a remaining relayed connection. Only one side's probe may find that a direct path has failed, and the other side then
     * sees an ordinary reset.
     */
    @Override
    public void onPartialDisconnect(HostConnection closed) {
        PeerId peer = closed.remote();
        Upgrade upgrade = upgrades.get(peer);
        if (upgrade != null && (upgrade.over || upgrade.connection.equals(closed))) {
            upgrade.over = true;
            upgrade.after(0, () -> {
                if (upgrade.isCurrent() && !DirectConnections.exist(host(), peer)) {
                    restart(peer);
                }
            });
        }
    }

    private Upgrade replaceUpgrade(HostConnection relayed) {
        Upgrade upgrade = new Upgrade(relayed);
        upgrades.put(relayed.remote(), upgrade);
        return upgrade;
    }

    /** The attempts on one relayed connection. They end when it closes, or when another upgrade replaces this one. */
    private final class Upgrade {
        private final HostConnection connection;
        private boolean dialing;
        private List<Multiaddr> knownAddresses = List.of();

        /** Whether a direct connection has made further attempts unnecessary, or the relayed one has closed. */
        private boolean over;

        /** Whether the next identify message starts again, because the last attempt came before the first one, or its stream has failed. */
        private boolean interrupted;

        Upgrade(HostConnection connection) {
            this.connection = connection;
        }

        private boolean isCurrent() {
            return equals(upgrades.get(connection.remote()));
        }

        private boolean isDone() {
            return !connection.isOpen() || DirectConnections.exist(host(), connection.remote());
        }

        private void after(long delayNs, Runnable step) {
            LinkLoop home = host().eventLoop();
            home.timer(step).at(home.nowNs() + delayNs);
        }

        /** Dials the peer's own addresses first, because a public peer needs no hole punch. */
        void begin(List<Multiaddr> listenAddresses) {
            List<Multiaddr> open = takeNew(listenAddresses);
            if (open.isEmpty()) {
                punch(1);
                return;
            }
            dialing = true;
            after(DIRECT_HEAD_START_NS, this::endHeadStart);
            dial(open);
        }

        /** A peer may announce its public address only after AutoNAT has confirmed it. A hole punch would not reach js-libp2p there. */
        void onPush(List<Multiaddr> listenAddresses) {
            List<Multiaddr> open = takeNew(listenAddresses);
            if (!open.isEmpty()) {
                dial(open);
            }
        }

        /** Returns the addresses to dial among those that the previous identify message did not have. */
        private List<Multiaddr> takeNew(List<Multiaddr> listenAddresses) {
            List<Multiaddr> added = listenAddresses.stream()
                    .filter(address -> !knownAddresses.contains(address))
                    .toList();
            knownAddresses = listenAddresses;
            return isDone() ? List.of() : toBeDialed(added, connection);
        }

        private void dial(List<Multiaddr> open) {
            host().connectDirectly(
                            connection.remote(), open, false, DIRECT_DIAL_TIMEOUT, new ProtocolHost.ConnectCallback() {
                                @Override
                                public void connected(HostConnection direct) {
                                    if (dialing) {
                                        dialing = false;
                                        host().incrementCounter("punch-not-needed");
                                        over = true;
                                    }
                                }

                                @Override
                                public void failed(PeerException why) {
                                    endHeadStart();
                                }
                            });
        }

        private void endHeadStart() {
            if (dialing) {
                dialing = false;
                punch(1);
            }
        }

        void punch(int attempt) {
            if (!isCurrent()) {
                return;
            }
            interrupted = false;
            if (attempt <= ATTEMPTS && !isDone() && connection.supportsProtocol(HolePunchStream.PROTOCOL)) {
                open(candidateAddresses(), attempt);
                return;
            }
            paths.punchEnded(connection.remote());
            host().incrementCounter(isDone() ? "punch-done" : "punch-given-up");
            if (isDone()) {
                over = true;
            } else if (attempt > ATTEMPTS) {
                retryLater();
            } else {
                interrupted = !connection.identified().isDone();
            }
        }

        void open(List<Multiaddr> own, int attempt) {
            StreamUse<HolePunchPlan> use =
                    new StreamUse<>(HolePunchStream.initiator(own), new PunchAttempt(this, attempt));
            connection.loop().execute(() -> connection.open(List.of(HolePunchStream.PROTOCOL), use));
        }

        /** An outage may have ended the stream, and no identify push need follow. */
        void onStreamFailure() {
            interrupted = true;
            paths.punchEnded(connection.remote());
            if (isCurrent() && connection.isOpen()) {
                retryLater();
            }
        }

        private void retryLater() {
            after(backoff.failed(connection.remote()), () -> punch(1));
        }
    }

    /** One attempt. Its stream runs on the connection's event loop, and the dials on the host's event loop. */
    private final class PunchAttempt implements StreamUse.Result<HolePunchPlan> {
        private final Upgrade upgrade;
        private final int attempt;
        private boolean agreed;

        PunchAttempt(Upgrade upgrade, int attempt) {
            this.upgrade = upgrade;
            this.attempt = attempt;
        }

        @Override
        public void ready(HolePunchPlan plan) {
            agreed = true;
            host().eventLoop()
                    .execute(() ->
                            upgrade.after(plan.waitNs(), () -> meet(toBeDialed(plan.addresses(), upgrade.connection))));
        }

        private void meet(List<Multiaddr> addresses) {
            paths.punchStarted(upgrade.connection.remote(), /* sprayed= */ false);
            List<Dialing> dials = new ArrayList<>();
            for (Multiaddr address : addresses) {
                dials.add(host().acceptHolePunch(address, (code, reason) -> host().incrementCounter("punch-" + code)));
            }
            upgrade.after(addresses.isEmpty() ? 0 : PUNCH_TIMEOUT.toNanos(), () -> {
                dials.forEach(Dialing::cancel);
                if (!upgrade.connection.relayed() || !upgrade.isCurrent()) {
                    paths.punchEnded(upgrade.connection.remote());
                }
                upgrade.punch(attempt + 1);
            });
        }

        @Override
        public void ended(String code, String reason) {
            if (!agreed) {
                host().eventLoop().execute(() -> {
                    host().incrementCounter(code);
                    upgrade.onStreamFailure();
                });
            }
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        upgrades.remove(peer);
        backoff.forget(peer);
    }
}
