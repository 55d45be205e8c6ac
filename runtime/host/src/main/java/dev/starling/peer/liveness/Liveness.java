package dev.starling.peer.liveness;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.liveness.LivenessInput;
import dev.starling.liveness.Need;
import dev.starling.liveness.Verdict;
import dev.starling.peer.Connection;
import dev.starling.peer.bootstrap.BootstrapStatus;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.LocalNetwork;
import dev.starling.peer.link.Transport;
import dev.starling.peer.listen.PartialDisconnectListener;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.serving.StarlingPeers;
import dev.starling.relay.RelayCodec;
import dev.starling.resumableprotocol.CarrierLayer;
import dev.starling.tables.TokenBucket;
import dev.starling.util.SuspensionDetector;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The host's only judge of network paths and its only source of redials. Features state their needs as {@link Claim}s. This class passes
 * the host's events to a machine for each peer, and draws the conclusions that concern several peers. Runs on the host's event loop unless
 * a method states otherwise.
 */
public final class Liveness implements HostProtocol, PartialDisconnectListener {
    private static final long MOVED_NS = 10 * SECOND;
    private static final long ROUNDS_APART_NS = 5 * SECOND;

    final RecentRtts rtts = new RecentRtts();
    final KnownRoutes routes = new KnownRoutes();

    private final Consumer<PeerId> onDirectPathLost;
    private final Map<PeerId, PeerMonitor> peers = new LinkedHashMap<>();
    private final SuspensionDetector suspension = new SuspensionDetector();
    /** If many peers fall silent while the local path works, they are overloaded, and more connections would make that worse. */
    private final TokenBucket replacements = new TokenBucket(1, 5 * SECOND, 4);

    private volatile @Nullable ProtocolHost host;
    private DatagramDriver.@Nullable Watch watch;
    /** Until this time, the local path counts as changed, and replacements are not limited. */
    private long movedUntilNs = Long.MIN_VALUE;
    /** The earliest time at which all connections may be probed again. */
    private long nextRoundNs = Long.MIN_VALUE;

    private boolean ended;

    public Liveness(Consumer<PeerId> onDirectPathLost) {
        this.onDirectPathLost = onDirectPathLost;
    }

    /** Returns a host's instance, and adds one if its world has not. May be called from any thread. */
    public static Liveness of(ProtocolHost host) {
        synchronized (host) {
            if (host.findProtocol(Liveness.class).isEmpty()) {
                host.add(new Liveness(peer -> {}));
            }
            return host.findProtocol(Liveness.class).orElseThrow();
        }
    }

    /** Returns whether there is a direct connection to a peer that is not silent. May be called from any thread. */
    public static boolean isDirect(ProtocolHost host, PeerId peer) {
        return host.connections().stream()
                .anyMatch(one -> one.remote().equals(peer)
                        && !one.relayed()
                        && one.isOpen()
                        && !one.activityMonitor().isSilent());
    }

    public static boolean isRelay(HostConnection connection) {
        return connection.supportsProtocol(RelayCodec.HOP.protocol()) && !connection.relayed() && connection.isOpen();
    }

    /** A home's IPv6 firewall is stateful too, and its prefix can change. */
    static boolean isBehindNat(HostConnection connection) {
        return connection.relayed()
                || (ip(connection.localAddress())
                                .filter(ip -> ip.isPrivate() || !ip.v4())
                                .isPresent()
                        && ip(connection.remoteAddress())
                                .map(IpAddress::unwrapIpv4)
                                .filter(ip -> !ip.isLoopback() && !ip.isPrivate() && !ip.isMulticastOrReserved())
                                .isPresent());
    }

    static Optional<IpAddress> ip(Multiaddr address) {
        return address.endpoint().map(Endpoint::ip);
    }

    // ---- for the features

    public Claim claim(PeerId peer, Need need, Claim.Holder holder) {
        return new Claim(monitor(peer), need, holder);
    }

    public Verdict verdict(HostConnection connection) {
        return monitor(connection).map(one -> one.verdict).orElse(Verdict.LIVE);
    }

    /** Sets whether the peer sends something on a connection each second. */
    public void expectHeartbeats(HostConnection connection, boolean expected) {
        monitor(connection).ifPresent(one -> {
            one.heartbeats = expected;
            one.updateIdleTimer();
        });
    }

    /** Sets whether an idle connection is probed. Only outgoing traffic detects a lost NAT mapping. */
    public void keepAlive(HostConnection connection, boolean wanted) {
        monitor(connection).ifPresent(one -> {
            one.keepAlive = wanted && isBehindNat(connection);
            one.updateIdleTimer();
        });
    }

    /** Marks a connection that the host has dialed for itself. It is closed when it is unused and an equivalent one works. */
    public void closeIfRedundant(HostConnection connection) {
        monitor(connection).ifPresent(one -> {
            one.dispensable = connection.outbound();
            one.watchRedundancy();
        });
    }

    /** Records a reservation. After a new one, absent contacts are dialed, because they may have tried in vain. */
    public void onReserved(PeerId relay, boolean limited, boolean renewed) {
        routes.setLimited(relay, limited);
        if (!renewed && host().isBootstrapPeer(relay)) {
            hurry(PeerMonitor::isAbsentContact);
        }
    }

    /** Probes all connections and resets all backoffs, because the local networks or the router's external address have changed. */
    public void onLocalPathChanged() {
        movedUntilNs = loop().nowNs() + MOVED_NS;
        host().connections().forEach(this::suspect);
        restart();
    }

    /** Detects a suspension, after which NATs have probably forgotten their mappings. */
    public void checkClock() {
        if (suspension.mayHaveSlept(loop().nowNs(), loop().epochMs())) {
            restart();
        }
    }

    private void restart() {
        peers.values().stream()
                .filter(peer -> !peer.claims.isEmpty())
                .forEach(peer -> peer.connections.values().forEach(one -> one.suspect(/* roundTrip= */ true)));
        hurry(peer -> true);
        if (host() instanceof BootstrapStatus bootstrap) {
            bootstrap.onNetworkChange();
        }
    }

    private void hurry(Predicate<PeerMonitor> which) {
        peers.values().stream().filter(which).forEach(peer -> peer.submit(new LivenessInput.Hurry()));
    }

    // ---- the host's events

    @Override
    public List<Transport> transports(ProtocolHost given) {
        host = given;
        return List.of();
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                StarlingPeers.PROBE_PROTOCOL,
                connection -> new StreamUse<>(new CarrierLayer(), new Probes.Responder(host(), connection)));
    }

    @Override
    public void begin(ProtocolHost given) {
        AtomicReference<@Nullable List<LocalNetwork>> last = new AtomicReference<>();
        watch = given.datagrams().networks(networks -> {
            List<LocalNetwork> before = last.getAndSet(networks);
            if (before != null && !before.equals(networks)) {
                loop().execute(this::onLocalPathChanged);
            }
        });
        given.connections().forEach(one -> one.loop().execute(() -> opened(one)));
    }

    /** Runs on the connection's event loop. */
    @Override
    public void opened(HostConnection connection) {
        if (isBehindNat(connection)) {
            connection.activityMonitor().onSilence(() -> loop().execute(() -> onQuiet(connection)));
        }
        loop().execute(() -> onOpened(connection));
    }

    /** A peer that reconnects from another address or through a relay may have lost the path of its older connections. */
    private void onOpened(HostConnection connection) {
        routes.record(connection, host().isBootstrapPeer(connection.remote()));
        Optional.ofNullable(peers.get(connection.remote())).ifPresent(peer -> peer.add(connection));
        for (HostConnection older : host().connections()) {
            if (older.remote().equals(connection.remote())
                    && !older.relayed()
                    && (connection.relayed()
                            ? !connection.outbound()
                            : !ip(older.remoteAddress()).equals(ip(connection.remoteAddress())))) {
                // This replaces the long timeout of a first probe.
                older.activityMonitor().recordApplicationWrite();
                suspect(older);
            }
        }
    }

    /** A connection that has not finished identify cannot be probed, so the relays are probed to test the local path. */
    private void onQuiet(HostConnection connection) {
        (connection.identified().isDone() ? List.of(connection) : relaysBehindNat()).forEach(this::suspect);
    }

    @Override
    public void identified(HostConnection connection, Connection.Identified identified) {
        routes.record(connection, host().isBootstrapPeer(connection.remote()));
        Optional.ofNullable(peers.get(connection.remote())).ifPresent(peer -> peer.onIdentified(identified));
        // The first probe measures the round trip before a timeout is needed.
        if (isBehindNat(connection) && !connection.activityMonitor().hasRoundTripTime()) {
            suspect(connection);
        }
        if (isRelay(connection)) {
            hurry(peer -> peer.silent().isPresent() && !peer.peer.equals(connection.remote()));
        }
    }

    @Override
    public void connected(PeerId peer) {
        if (host().isBootstrapPeer(peer)) {
            hurry(PeerMonitor::isAbsentContact);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        Optional.ofNullable(peers.get(peer)).ifPresent(monitor -> monitor.submit(null));
    }

    @Override
    public void onPartialDisconnect(HostConnection closed) {
        disconnected(closed.remote());
    }

    @Override
    public void end() {
        ended = true;
        if (watch != null) {
            watch.close();
        }
    }

    // ---- for the monitors

    ProtocolHost host() {
        return Objects.requireNonNull(host);
    }

    LinkLoop loop() {
        return host().eventLoop();
    }

    PeerMonitor monitor(PeerId peer) {
        return peers.computeIfAbsent(peer, first -> new PeerMonitor(this, peer));
    }

    Optional<MonitoredConnection> monitor(HostConnection connection) {
        PeerMonitor peer = monitor(connection.remote());
        peer.add(connection);
        return Optional.ofNullable(peer.connections.get(connection.number()));
    }

    boolean runs(PeerMonitor monitor) {
        return !ended && monitor.equals(peers.get(monitor.peer));
    }

    void forget(PeerId peer) {
        peers.remove(peer);
    }

    int absentContacts() {
        return (int)
                peers.values().stream().filter(PeerMonitor::isAbsentContact).count();
    }

    void suspect(HostConnection connection) {
        if (connection.isOpen() && StarlingPeers.isStarling(connection)) {
            monitor(connection).ifPresent(one -> one.suspect(/* roundTrip= */ false));
        }
    }

    private List<HostConnection> relaysBehindNat() {
        return host().connections().stream()
                .filter(one -> isRelay(one) && isBehindNat(one))
                .toList();
    }

    /** The same failure may have affected other connections. While a relay responds, the local path has not failed. */
    void onSilent(HostConnection silent) {
        host().incrementCounter("way-silent");
        List<HostConnection> relays = relaysBehindNat();
        relays.forEach(this::suspect);
        if ((relays.isEmpty() || relays.contains(silent)) && loop().nowNs() >= nextRoundNs) {
            nextRoundNs = loop().nowNs() + ROUNDS_APART_NS;
            host().connections().stream().filter(Liveness::isBehindNat).forEach(this::suspect);
        }
    }

    void onReplaced(HostConnection replaced) {
        if (isRelay(replaced)) {
            movedUntilNs = loop().nowNs() + MOVED_NS;
            hurry(peer -> peer.silent().isPresent());
        }
        if (!replaced.relayed()) {
            onDirectPathLost.accept(replaced.remote());
        }
    }

    boolean mayReplace(PeerId peer) {
        List<PeerId> relays = host().connections().stream()
                .filter(Liveness::isRelay)
                .map(HostConnection::remote)
                .toList();
        return loop().nowNs() < movedUntilNs
                || relays.isEmpty()
                || relays.contains(peer)
                || replacements.take(1, loop().nowNs());
    }

    /** Returns the dialed address of a silent connection, and circuits through the relays that are not silent. */
    List<Multiaddr> replacementAddresses(HostConnection silent) {
        Stream<Multiaddr> circuits = host().connections().stream()
                .filter(one -> isRelay(one)
                        && !one.remote().equals(silent.remote())
                        && !one.activityMonitor().isSilent())
                .map(relay -> KnownRoutes.Relay.of(relay).circuitTo(silent.remote()));
        return Stream.concat(Stream.of(silent.remoteAddress()).filter(address -> silent.outbound()), circuits)
                .toList();
    }
}
