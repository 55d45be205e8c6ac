package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.holepunch.PathSignallingStream;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.LocalNetwork;
import dev.starling.peer.listen.NetworkChanges;
import dev.starling.peer.listen.PartialDisconnectListener;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.serving.StarlingPeers;
import dev.starling.relay.RelayCodec;
import dev.starling.tables.TokenBucket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Detects and replaces connections whose network path has failed silently, for example because a NAT mapping expired, a
 * router restarted or a laptop changed networks. It probes a suspicious connection ({@link LivenessProbe}) and dials a second
 * one. It closes the first only after proving that the path has failed and that neither side is just busy. Runs on the
 * host's event loop unless a method states otherwise.
 */
final class PathMonitor implements NetworkChanges, PartialDisconnectListener {
    /** The probe protocol, in which one {@link LivenessProbe.ProbeType} is sent and echoed. */
    static final String PROTOCOL = StarlingPeers.PROBE_PROTOCOL;

    private static final int PROBES_MAX = 64;
    /** The maximum number of concurrent replacement dials to one peer. */
    private static final int SEARCHES_MAX = 2;

    /** The maximum number of connections to one peer. With many more, the swarm would close those in use. */
    private static final int CONNECTIONS_MAX = 4;

    private static final int SEARCHES_AT_ONCE = 4;
    private static final long SEARCH_EVERY_NS = 5_000_000_000L;
    private static final long MOVED_NS = 10_000_000_000L;
    private static final long ROUNDS_APART_NS = 5_000_000_000L;
    /** Enough time for an event loop to poll its sockets between two tasks. */
    static final long ROUND_NS = 5_000_000L;

    final RecentRtts rtts = new RecentRtts();

    private volatile @Nullable ProtocolHost host;
    /**
     * The active probes by connection number. Each ends with its probe stream, at the latest when the connection
     * closes.
     */
    private final Map<Long, LivenessProbe> probes = new LinkedHashMap<>();

    private DatagramDriver.@Nullable Watch watch;
    /** The result of the last poll. Accessed only by the polling thread. */
    private @Nullable List<LocalNetwork> networks;

    private final Map<PeerId, Integer> searches = new HashMap<>();
    /**
     * Limits replacement dials. If many peers fall silent while the local path works, they are overloaded, and more
     * connections would make that worse.
     */
    private final TokenBucket budget = new TokenBucket(1, SEARCH_EVERY_NS, SEARCHES_AT_ONCE);
    /** Until this time, the local path is considered changed, and replacement dials are not rate-limited. */
    private long movedUntilNs = Long.MIN_VALUE;
    /** The earliest time at which all connections may be probed again. */
    private long nextRoundNs = Long.MIN_VALUE;

    private long lastChangeNs = Long.MIN_VALUE;

    /** Returns whether there is a direct connection to a peer that is not silent. May be called from any thread. */
    static boolean isDirect(ProtocolHost host, PeerId peer) {
        return host.connections().stream()
                .anyMatch(one -> one.remote().equals(peer)
                        && !one.relayed()
                        && one.isOpen()
                        && !one.activityMonitor().isSilent());
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        watch = given.datagrams().networks(this::onNetworks);
    }

    /** Handles a poll of the local networks. Runs on a thread of the world. */
    private void onNetworks(List<LocalNetwork> now) {
        List<LocalNetwork> before = networks;
        networks = now;
        ProtocolHost present = host;
        if (present != null && before != null && !now.equals(before)) {
            present.eventLoop().execute(this::localPathChanged);
        }
    }

    /** Probes all connections, because the local networks or the router's external address have changed. */
    void localPathChanged() {
        ProtocolHost present = host;
        if (present != null) {
            lastChangeNs = present.eventLoop().nowNs();
            movedUntilNs = lastChangeNs + MOVED_NS;
            present.connections().forEach(this::probe);
        }
    }

    @Override
    public long lastChangeNs() {
        return lastChangeNs;
    }

    @Override
    public void end() {
        DatagramDriver.Watch looking = watch;
        if (looking != null) {
            looking.close();
        }
        List.copyOf(probes.values()).forEach(LivenessProbe::end);
        host = null;
    }

    // ---- probe triggers

    /** Runs on the connection's event loop. */
    @Override
    public void opened(HostConnection connection) {
        ProtocolHost present = host;
        if (present == null) {
            return;
        }
        if (isBehindNat(connection)) {
            connection
                    .activityMonitor()
                    .onSilence(() -> present.eventLoop().execute(() -> onQuiet(present, connection)));
        }
        present.eventLoop().execute(() -> onReconnect(present, connection));
    }

    /**
     * Handles a silent connection. One that has not finished identify cannot be probed, so the relays are probed to
     * test the local path.
     */
    private void onQuiet(ProtocolHost present, HostConnection connection) {
        if (connection.identified().isDone()) {
            probe(connection);
        } else {
            present.connections().stream()
                    .filter(one -> isRelay(one) && isBehindNat(one))
                    .forEach(this::probe);
        }
    }

    /** Probes a new connection to measure its round-trip time before a timeout is needed. */
    @Override
    public void identified(HostConnection connection, Identified identified) {
        if (isBehindNat(connection) && !connection.activityMonitor().hasRoundTripTime()) {
            probe(connection);
        }
        onResponsive(connection);
    }

    /** A home's IPv6 firewall is stateful too, and its prefix can change. */
    private static boolean isBehindNat(HostConnection connection) {
        return connection.relayed()
                || (connection
                                .localAddress()
                                .endpoint()
                                .map(Endpoint::ip)
                                .filter(ip -> ip.isPrivate() || !ip.v4())
                                .isPresent()
                        && ObservedAddresses.isPublic(connection.remoteAddress()));
    }

    /**
     * Probes the older connections to a peer that has reconnected from another address or through a relay, because
     * their path may have failed.
     */
    private void onReconnect(ProtocolHost present, HostConnection connection) {
        for (HostConnection older : present.connections()) {
            if (older.number() == connection.number() || !older.remote().equals(connection.remote())) {
                continue;
            }
            LivenessProbe probe = probes.get(older.number());
            if (probe != null) {
                probe.probeSecondary(connection);
            } else if (!older.relayed()
                    && (connection.relayed() ? !connection.outbound() : !isSameHost(older, connection))) {
                probe(older);
            }
        }
    }

    private static boolean isSameHost(HostConnection one, HostConnection other) {
        return one.remoteAddress()
                .endpoint()
                .map(Endpoint::ip)
                .equals(other.remoteAddress().endpoint().map(Endpoint::ip));
    }

    /** Starts a probe on a connection. */
    private void probe(HostConnection connection) {
        ProtocolHost present = host;
        LivenessProbe before = probes.get(connection.number());
        if (before != null) {
            before.rescheduleTimeout();
        } else if (present != null
                && connection.isOpen()
                && connection.supportsProtocol(PROTOCOL)
                && probes.size() < PROBES_MAX) {
            LivenessProbe probe = new LivenessProbe(this, present, connection);
            probes.put(connection.number(), probe);
            probe.begin();
        }
    }

    /**
     * Handles a probe timeout. It probes the other connections to the peer, and the relay connections, which the same
     * failure may have affected.
     */
    void onProbeTimeout(LivenessProbe probe) {
        ProtocolHost present = host;
        if (present != null) {
            present.connections().stream()
                    .filter(one -> one.remote().equals(probe.remote()) && one.isOpen())
                    .filter(one -> one.number() != probe.number())
                    .forEach(probe::probeSecondary);
            List<HostConnection> all = present.connections().stream()
                    .filter(PathMonitor::isBehindNat)
                    .toList();
            List<HostConnection> relays =
                    all.stream().filter(PathMonitor::isRelay).toList();
            relays.forEach(this::probe);
            // While a relay responds, the local path has not failed.
            boolean own = relays.isEmpty() || relays.stream().anyMatch(one -> one.number() == probe.number());
            long nowNs = present.eventLoop().nowNs();
            if (own && nowNs >= nextRoundNs) {
                nextRoundNs = nowNs + ROUNDS_APART_NS;
                all.forEach(this::probe);
            }
        }
    }

    void probeEnded(HostConnection connection) {
        probes.remove(connection.number());
    }

    /** Called when a peer has responded on a connection. If it is a relay, silent peers may be reachable through it. */
    void onResponsive(HostConnection connection) {
        ProtocolHost present = host;
        if (present != null && isRelay(connection)) {
            if (probes.values().stream()
                    .anyMatch(probe -> probe.isSilent() && probe.remote().equals(connection.remote()))) {
                movedUntilNs = present.eventLoop().nowNs() + MOVED_NS;
            }
            List.copyOf(probes.values()).forEach(LivenessProbe::redialNow);
        }
    }

    /**
     * Restarts hole punching after a direct path has failed. It was skipped for the peer's relayed connection while the
     * direct one existed.
     */
    void lostDirect(PeerId peer) {
        ProtocolHost present = host;
        if (present != null) {
            present.connections().stream()
                    .filter(one -> one.remote().equals(peer) && one.relayed() && !one.outbound() && one.isOpen())
                    .max(Comparator.comparingLong(HostConnection::number))
                    .ifPresent(relayed -> {
                        present.findProtocol(HolePuncher.class).ifPresent(puncher -> puncher.restart(relayed));
                        present.findProtocol(UdpTraversalService.class)
                                .ifPresent(traversal -> traversal.begin(relayed));
                    });
        }
    }

    @Override
    public void onPartialDisconnect(HostConnection closed) {
        ProtocolHost present = host;
        if (present != null) {
            present.findProtocol(RelayClient.class).ifPresent(relays -> relays.onPartialDisconnect(closed));
        }
    }

    /** Returns the connection to the relay that carries a relayed connection, if there is one. */
    Optional<HostConnection> relayOf(HostConnection connection) {
        ProtocolHost present = host;
        return present == null
                ? Optional.empty()
                : present.connections().stream()
                        .filter(one -> !one.relayed()
                                && one.isOpen()
                                && !one.activityMonitor().isSilent())
                        .filter(one -> RelayClient.goesThrough(one.remote(), connection.remoteAddress()))
                        .findFirst();
    }

    static boolean isRelay(HostConnection connection) {
        return connection.supportsProtocol(RelayCodec.HOP.protocol()) && !connection.relayed() && connection.isOpen();
    }

    /** Takes a slot for a replacement dial. Returns false if a limit is reached. */
    boolean tryBeginRedial(HostConnection silent) {
        PeerId peer = silent.remote();
        ProtocolHost present = host;
        int inProgress = searches.getOrDefault(peer, 0);
        if (present == null
                || inProgress >= SEARCHES_MAX
                || inProgress
                                + present.connections().stream()
                                        .filter(one -> one.remote().equals(peer))
                                        .count()
                        >= CONNECTIONS_MAX) {
            return false;
        }
        long nowNs = present.eventLoop().nowNs();
        boolean counted = nowNs >= movedUntilNs
                && !isRelay(silent)
                && present.connections().stream().anyMatch(PathMonitor::isRelay);
        if (counted && !budget.take(1, nowNs)) {
            return false;
        }
        searches.put(peer, inProgress + 1);
        return true;
    }

    void endRedial(PeerId peer) {
        searches.computeIfPresent(peer, (id, count) -> count > 1 ? count - 1 : null);
    }

    /**
     * Returns the addresses at which to redial a silent peer: its dialed address, and circuits through relays that are
     * not silent.
     */
    List<Multiaddr> redialAddresses(HostConnection silent) {
        ProtocolHost present = host;
        List<Multiaddr> all = new ArrayList<>();
        if (silent.outbound()) {
            all.add(silent.remoteAddress());
        }
        if (present != null) {
            present.connections().stream()
                    .filter(one -> isRelay(one) && !one.remote().equals(silent.remote()))
                    .filter(one -> !one.activityMonitor().isSilent())
                    .map(relay -> RelayClient.circuit(relay).withPeerId(silent.remote()))
                    .forEach(all::add);
        }
        return all;
    }

    // ---- responding to probes

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                PROTOCOL, connection -> new StreamUse<>(new PathSignallingStream(), new ProbeResponder(connection)));
    }

    /** Responds to one probe. Runs on the connection's event loop. */
    private final class ProbeResponder implements StreamUse.Result<Boolean> {
        private final HostConnection connection;
        private @Nullable OpenedStream stream;
        private boolean asked;

        ProbeResponder(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void opened(OpenedStream open) {
            stream = open;
        }

        @Override
        public void received(ByteBuffer request) {
            ProtocolHost present = host;
            if (asked || present == null) {
                return;
            }
            asked = true;
            if (!LivenessProbe.ProbeType.isAwake(request)) {
                // Respond in a separate task, so that the stream's protocol confirmation is sent first.
                connection.loop().execute(() -> answer(LivenessProbe.ProbeType.THERE));
                return;
            }
            List<LinkLoop> all = present.connections().stream()
                    .map(HostConnection::loop)
                    .distinct()
                    .toList();
            AtomicInteger missing = new AtomicInteger(all.size() + 1);
            Runnable round = () -> {
                if (missing.decrementAndGet() == 0) {
                    connection.loop().execute(() -> answer(LivenessProbe.ProbeType.AWAKE));
                }
            };
            all.forEach(one -> afterLoopIteration(one, round));
            round.run();
        }

        private void answer(LivenessProbe.ProbeType word) {
            OpenedStream open = stream;
            if (open != null) {
                open.write(word.framed());
                open.finish();
            }
        }

        @Override
        public void ended(String code, String reason) {
            stream = null;
        }
    }

    /**
     * Runs a task after an event loop has delivered the data that had already arrived. May be called from any thread.
     */
    static void afterLoopIteration(LinkLoop loop, Runnable task) {
        loop.execute(() -> loop.timer(task).at(loop.nowNs() + ROUND_NS));
    }
}
