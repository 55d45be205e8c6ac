package dev.starling.internal.host.liveness;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.core.util.SuspensionDetector;
import dev.starling.internal.host.listen.PathChoice;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.liveness.LivenessInput;
import dev.starling.internal.libp2p.liveness.Medium;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.internal.libp2p.liveness.Preference;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.internal.libp2p.liveness.Verdict;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.internal.libp2p.resume.CarrierLayer;
import dev.starling.libp2p.IdentifyMessage;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.LocalNetwork;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Transport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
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
public final class Liveness implements PathChoice {
    private static final long MOVED_NS = Timing.SHORT_OUTAGE_NS;
    private static final long ROUNDS_APART_NS = Timing.SHORT_OUTAGE_NS / 2;
    private static final int BURST = 4;

    /** The hole punching that liveness starts. */
    public interface Punching {
        /** Called when the direct connection to a peer has failed. */
        default void restart(PeerId peer) {}

        /** Punches a hole for the other direct medium than this connection's. */
        default void punchBeside(HostConnection direct) {}
    }

    private record PathWatch(PeerId peer, Runnable listener) {}

    final RecentRtts rtts = new RecentRtts();
    final KnownRoutes routes = new KnownRoutes();
    final RecentFailures failures = new RecentFailures();
    final long keepAliveNs;

    final Punching punching;
    private final Map<PeerId, PeerMonitor> peers = new LinkedHashMap<>();
    private final SuspensionDetector suspension = new SuspensionDetector();
    /** If many peers fall silent while the local path works, they are overloaded, and more connections would make that worse. */
    private final TokenBucket replacements = new TokenBucket(1, ROUNDS_APART_NS, BURST);
    /** If many peers have a backlog, the local uplink is the cause, and no trial would help. */
    private final TokenBucket trials = new TokenBucket(1, ROUNDS_APART_NS, BURST);

    /** A peer can report a preference as often as it likes. The counters have them all. */
    private final TokenBucket logLines = new TokenBucket(1, 6 * Timing.SHORT_OUTAGE_NS, BURST);

    private final AddressChanges addressChanges = new AddressChanges();
    private final List<Consumer<HostConnection>> supersededListeners = new CopyOnWriteArrayList<>();
    final List<Consumer<HostConnection>> restoredListeners = new CopyOnWriteArrayList<>();
    private final List<PathWatch> pathWatches = new CopyOnWriteArrayList<>();

    private volatile @Nullable ProtocolHost host;
    private DatagramDriver.@Nullable Watch watch;
    /** Until this time, the local path counts as changed, and replacements are not limited. */
    private long movedUntilNs = Long.MIN_VALUE;
    /** The earliest time at which all connections may be probed again. */
    private long nextRoundNs = Long.MIN_VALUE;

    private long nextObservationNs = Long.MIN_VALUE;
    private boolean ended;

    public Liveness(Punching punching, Duration keepAlive) {
        keepAliveNs = keepAlive.toNanos();
        this.punching = punching;
    }

    /** Returns a host's instance, and adds one if its world has not. May be called from any thread. */
    public static Liveness of(ProtocolHost host) {
        synchronized (host) {
            if (host.findProtocol(Liveness.class).isEmpty()) {
                host.add(new Liveness(new Punching() {}, Duration.ofNanos(Timing.KEEP_ALIVE_NS)));
            }
            return host.findProtocol(Liveness.class).orElseThrow();
        }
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

    /** Returns whether the local address of a direct connection is on one of these networks. */
    private static boolean isOn(List<LocalNetwork> networks, HostConnection connection) {
        Optional<IpAddress> local = ip(connection.localAddress()).filter(ip -> !connection.relayed());
        return networks.stream()
                .flatMap(network -> network.subnets().stream())
                .anyMatch(subnet -> local.equals(Optional.of(subnet.address())));
    }

    /** Returns the latest identify message of a connection without waiting for one. */
    static Optional<IdentifyMessage> identifyOf(HostConnection connection) {
        AtomicReference<@Nullable IdentifyMessage> message = new AtomicReference<>();
        if (connection.identified().isDone()) {
            connection.identified().onValue(identified -> message.set(identified.message()));
        }
        return Optional.ofNullable(message.get());
    }

    // ---- for the features

    @Override
    public boolean isSuperseded(HostConnection connection) {
        return Optional.ofNullable(peers.get(connection.remote()))
                .map(peer -> peer.connections.get(connection.number()))
                .filter(one -> one.superseded)
                .isPresent();
    }

    @Override
    public void onSuperseded(Consumer<HostConnection> listener) {
        supersededListeners.add(listener);
    }

    @Override
    public Runnable onRestored(Consumer<HostConnection> listener) {
        restoredListeners.add(listener);
        return () -> restoredListeners.remove(listener);
    }

    /** Adds a listener for {@link #onPathsChanged}, and returns the task that removes it. May be called from any thread. */
    Runnable watchPaths(PeerId peer, Runnable listener) {
        PathWatch added = new PathWatch(peer, listener);
        pathWatches.add(added);
        return () -> pathWatches.remove(added);
    }

    /**
     * Wakes the callers that wait for a direct connection to a peer, because a connection to it has opened, closed or responded again,
     * or hole punching has failed.
     */
    public void onPathsChanged(PeerId peer) {
        for (PathWatch one : pathWatches) {
            if (one.peer().equals(peer)) {
                one.listener().run();
            }
        }
    }

    @Override
    public void retire(HostConnection connection) {
        InternalConnection.of(connection).retire();
    }

    @Override
    public Pending<Connection> verify(HostConnection connection) {
        Pending<Connection> result = host().pending();
        loop().execute(() -> monitor(connection.remote())
                .verify(InternalConnection.of(connection).successor(), result));
        return result;
    }

    /** Tests a connection whose heartbeats are late, although it may still receive packets without data. */
    public void onHeartbeatsLate(HostConnection connection) {
        monitor(connection).ifPresent(one -> one.suspect(/* roundTrip= */ true));
    }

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

    /** Records that this host is dialing an alternative to a connection, so that it closes the result if that stays unused. */
    public void onDialingBeside(HostConnection direct) {
        monitor(direct.remote()).expectAlternative(Alternatives.mediumOf(direct.remoteAddress()));
    }

    /** Records a reservation. After a new one, absent contacts are dialed, because they may have tried in vain. */
    public void onReserved(PeerId relay, boolean limited, boolean renewed) {
        routes.setLimited(relay, limited);
        if (!renewed && host().isBootstrapPeer(relay)) {
            resetBackoff(PeerMonitor::isAbsentContact);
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
        resetBackoff(peer -> true);
        InternalHost.of(host()).onNetworkChange();
    }

    private void resetBackoff(Predicate<PeerMonitor> which) {
        peers.values().stream().filter(which).forEach(peer -> peer.submit(new LivenessInput.ResetBackoff()));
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
                connection -> new StreamUse<>(new CarrierLayer(), new Probes.Responder(this, connection)));
    }

    @Override
    public void begin(ProtocolHost given) {
        AtomicReference<@Nullable List<LocalNetwork>> last = new AtomicReference<>();
        watch = given.datagrams().networks(networks -> {
            List<LocalNetwork> before = last.getAndSet(networks);
            if (before != null && !before.equals(networks)) {
                loop().execute(() -> onNetworksChanged(before, networks));
            }
        });
        given.connections().forEach(one -> one.loop().execute(() -> opened(one)));
    }

    private void onNetworksChanged(List<LocalNetwork> before, List<LocalNetwork> now) {
        for (HostConnection connection : host().connections()) {
            boolean present = isOn(now, connection);
            if (present != isOn(before, connection)) {
                monitor(connection).ifPresent(one -> one.setAddressGone(!present));
            }
        }
        onLocalPathChanged();
    }

    /** Any peer can lie about this host's address, so only a bootstrap peer is believed about the connections to others. */
    private void onAddressGone(PeerId observer, Predicate<HostConnection> affected) {
        for (HostConnection connection : host().connections()) {
            if ((connection.remote().equals(observer) || host().isBootstrapPeer(observer))
                    && affected.test(connection)) {
                monitor(connection).ifPresent(one -> {
                    one.setAddressGone(true);
                    one.suspect(/* roundTrip= */ false);
                });
            }
        }
    }

    /** Trials need the peer's cooperation, which only Starling offers. */
    private void onBacklog(HostConnection connection, long bytesPerSecond) {
        if (StarlingPeers.isStarling(connection) && Alternatives.existFor(connection)) {
            submit(connection, new LivenessInput.Backlog(connection.number(), bytesPerSecond));
        }
    }

    /** The same event may have ended the other connections, and the peer may not know of it. The probes tell it. */
    private void onFailed(HostConnection failed) {
        failures.record(failed.remote(), loop());
        List<HostConnection> others = host().connections().stream()
                .filter(one -> one.isOpen() && one.remote().equals(failed.remote()))
                .toList();
        others.forEach(this::suspect);
        PeerMonitor peer = peers.get(failed.remote());
        if (peer != null && !others.isEmpty() && !failed.relayed()) {
            peer.claims.forEach(claim -> claim.holder.onConnectionFailed());
        }
    }

    /** Returns the response to a request of the probe protocol. Runs on the connection's event loop. */
    int onRequest(HostConnection connection, int request) {
        long id = connection.number();
        PeerId peer = connection.remote();
        int medium = request - Pulse.PREFER;
        if (request == Pulse.COUNT_AFTER_FAILURE) {
            submit(connection, new LivenessInput.PeerLostOne());
        } else if (request == Pulse.DIAL_DIRECT || request == Pulse.DIAL_ANY) {
            submit(connection, new LivenessInput.AlternativeWanted(id, request == Pulse.DIAL_ANY));
        } else if (medium >= 0 && medium < Medium.values().length) {
            submit(connection, new LivenessInput.Prefer(id, Medium.values()[medium]));
        }
        if (request == Pulse.COUNT || request == Pulse.COUNT_AFTER_FAILURE) {
            return Pulse.count(
                    host().connections().stream()
                            .filter(one -> one.remote().equals(peer))
                            .count(),
                    failures.contains(peer, connection.loop().nowNs()));
        }
        return request == Pulse.TRIAL ? Pulse.KNOWN : request;
    }

    /** May be called from any thread. */
    private void submit(HostConnection connection, LivenessInput input) {
        loop().execute(() -> monitor(connection)
                .ifPresent(one -> monitor(connection.remote()).step(input)));
    }

    /** Runs on the connection's event loop. */
    @Override
    public void opened(HostConnection connection) {
        InternalConnection.of(connection)
                .progress()
                .watch(rate -> onBacklog(connection, rate), () -> loop().execute(() -> onFailed(connection)));
        if (isBehindNat(connection)) {
            InternalConnection.of(connection)
                    .activityMonitor()
                    .onSilence(() -> loop().execute(() -> onQuiet(connection)));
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
                InternalConnection.of(older).activityMonitor().recordApplicationWrite();
                suspect(older);
            }
        }
        onPathsChanged(connection.remote());
    }

    /** A connection that has not finished identify cannot be probed, so the relays are probed to test the local path. */
    private void onQuiet(HostConnection connection) {
        (connection.identified().isDone() ? List.of(connection) : relaysBehindNat()).forEach(this::suspect);
    }

    @Override
    public void identified(HostConnection connection, Connection.Identified identified) {
        routes.record(connection, host().isBootstrapPeer(connection.remote()));
        Optional.ofNullable(peers.get(connection.remote())).ifPresent(peer -> {
            peer.onIdentified(identified);
            peer.submit(null);
        });
        addressChanges.onIdentified(connection).ifPresent(affected -> onAddressGone(connection.remote(), affected));
        // The first probe measures the round trip before a timeout is needed.
        if (isBehindNat(connection)
                && !InternalConnection.of(connection).activityMonitor().hasRoundTripTime()) {
            suspect(connection);
        }
        if (isRelay(connection)) {
            resetBackoff(peer -> peer.silent().isPresent() && !peer.peer.equals(connection.remote()));
        }
    }

    @Override
    public void connected(PeerId peer) {
        if (host().isBootstrapPeer(peer)) {
            resetBackoff(PeerMonitor::isAbsentContact);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        Optional.ofNullable(peers.get(peer)).ifPresent(monitor -> monitor.submit(null));
        onPathsChanged(peer);
    }

    @Override
    public void onPartialDisconnect(HostConnection closed) {
        disconnected(closed.remote());
    }

    @Override
    public void end() {
        ended = true;
        pathWatches.forEach(one -> one.listener().run());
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
            resetBackoff(peer -> peer.silent().isPresent());
        }
        if (!replaced.relayed()) {
            punching.restart(replaced.remote());
            if (isBehindNat(replaced) && !isRelay(replaced)) {
                observeAddress();
            }
        }
    }

    /** A QUIC connection to a relay survives a change of this host's address without reporting it. A new connection does report it. */
    private void observeAddress() {
        HostConnection relay = relaysBehindNat().stream()
                .filter(one -> one.outbound() && host().isBootstrapPeer(one.remote()))
                .filter(one -> Alternatives.mediumOf(one.remoteAddress()) == Medium.QUIC)
                .findFirst()
                .orElse(null);
        if (relay == null || loop().nowNs() < nextObservationNs) {
            return;
        }
        nextObservationNs = loop().nowNs() + Timing.KEEP_ALIVE_NS;
        ProtocolHost.ConnectCallback answer = new ProtocolHost.ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                closeIfRedundant(connection);
            }

            @Override
            public void failed(PeerException cause) {
                host().incrementCounter("way-not-found-again");
            }
        };
        Duration timeout = Duration.ofNanos(Timing.DIAL_NS);
        // The dial must use the listening port, whose mapping is in question.
        host().connectDirectly(relay.remote(), List.of(relay.remoteAddress()), /* holePunch= */ true, timeout, answer);
    }

    /** A lasting preference is logged, because it shows a fault of the network that a user may be able to remove. */
    void onSuperseded(HostConnection old, HostConnection successor, Preference reason, String why) {
        host().incrementCounter("path-left-" + reason.name().toLowerCase(Locale.ROOT));
        loop().execute(() -> supersededListeners.forEach(listener -> listener.accept(old)));
        if (reason == Preference.SILENT) {
            return;
        }
        if (logLines.take(1, loop().nowNs())) {
            InternalHost.of(host())
                    .problems()
                    .alert("the streams with " + old.remote() + " move to " + successor.remoteAddress() + ", because "
                            + why);
        }
        for (HostConnection circuit : host().connections()) {
            if (relayOf(circuit).equals(Optional.of(old.remote()))) {
                submit(circuit, new LivenessInput.AlternativeWanted(circuit.number(), /* circuits= */ true));
            }
        }
    }

    private static Optional<PeerId> relayOf(HostConnection connection) {
        return connection.relayed()
                ? KnownRoutes.Relay.in(connection.remoteAddress()).map(KnownRoutes.Relay::id)
                : Optional.empty();
    }

    /** Returns the circuits that may be faster than a connection. Those of its own relay are only if the relay's connection has changed. */
    List<Multiaddr> alternativeCircuits(HostConnection slow) {
        List<KnownRoutes.Relay> relays = host().connections().stream()
                .filter(one -> isRelay(one) && !one.remote().equals(slow.remote()) && !isSuperseded(one))
                .filter(relay -> !slow.relayed()
                        || InternalConnection.of(relay).progress().whyPreferred() != null)
                .map(KnownRoutes.Relay::of)
                .toList();
        // An outbound-only host has closed its connections to relays.
        return (relays.isEmpty() && !slow.relayed() ? routes.relays(slow.remote(), Set.of(Need.OPENED_STREAM)) : relays)
                .stream()
                        .filter(relay -> !routes.isLimited(relay.id()))
                        .map(relay -> relay.circuitTo(slow.remote()))
                        .toList();
    }

    boolean mayTry() {
        return trials.take(1, loop().nowNs());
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
                        && !InternalConnection.of(one).activityMonitor().isSilent())
                .map(relay -> KnownRoutes.Relay.of(relay).circuitTo(silent.remote()));
        return Stream.concat(Stream.of(silent.remoteAddress()).filter(address -> silent.outbound()), circuits)
                .toList();
    }
}
