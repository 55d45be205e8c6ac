package dev.starling.resumable;

import static dev.starling.util.Nanos.MS;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.peer.libp2p.stream.CarrierHost;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.listen.NetworkChanges;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.resumable.KnownRoutes.Relay;
import dev.starling.util.SuspensionDetector;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks the paths of all resumable streams of a host in rounds, while there are any. Each remote peer has a {@link PeerPath}, and this
 * class holds what they share: the watches of connections, and the connections to relays. Runs on the host's event loop unless a
 * method states otherwise.
 */
final class PathKeeper {
    private static final long ROUND_NS = 250 * MS;

    final ProtocolHost host;
    final CarrierHost carrierHost;
    final KnownRoutes routes;
    final BiConsumer<ResumingStream, HostConnection> resume;

    private final Supplier<List<ResumingStream>> streams;
    private final SuspensionDetector suspension = new SuspensionDetector();
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicBoolean checkScheduled = new AtomicBoolean();
    private final Map<PeerId, PeerPath> paths = new LinkedHashMap<>();
    private final Map<Long, ConnectionWatch> watches = new LinkedHashMap<>();
    private final Map<PeerId, Redialer> relayDialers = new LinkedHashMap<>();
    /** The relays that were dialed in this round. */
    private final Set<PeerId> missingRelays = new LinkedHashSet<>();

    private @Nullable Map<PeerId, List<HostConnection>> connectionsOfRound;
    private LinkLoop.@Nullable Timer timer;
    private long nowNs;
    private boolean stopped;

    /** @param resume opens a new carrier for a stream on a connection */
    PathKeeper(
            ProtocolHost host,
            CarrierHost carrierHost,
            Supplier<List<ResumingStream>> streams,
            BiConsumer<ResumingStream, HostConnection> resume) {
        this.host = host;
        this.carrierHost = carrierHost;
        this.streams = streams;
        this.resume = resume;
        routes = new KnownRoutes(host);
    }

    /** Starts the rounds unless they are running. May be called from any thread. */
    void start() {
        if (!running.getAndSet(true)) {
            checkSoon();
        }
    }

    /** Runs a round without waiting for the timer. May be called from any thread. */
    void checkSoon() {
        if (checkScheduled.compareAndSet(false, true)) {
            host.eventLoop().execute(() -> {
                checkScheduled.set(false);
                round();
            });
        }
    }

    /** Called when a connection has opened, and again when its peer has identified itself. */
    void onConnection(HostConnection connection) {
        routes.record(connection);
        if (paths.containsKey(connection.remote()) || relayDialers.containsKey(connection.remote())) {
            checkSoon();
        }
    }

    void stop() {
        stopped = true;
        if (timer != null) {
            timer.at(Env.NEVER);
        }
    }

    private void round() {
        if (stopped) {
            return;
        }
        LinkLoop loop = host.eventLoop();
        nowNs = loop.nowNs();
        // A stream that is added after the following snapshot must find the flag cleared.
        running.set(false);
        Map<PeerId, List<ResumingStream>> byPeer = new LinkedHashMap<>();
        for (ResumingStream stream : streams.get()) {
            byPeer.computeIfAbsent(stream.key.remote(), first -> new ArrayList<>())
                    .add(stream);
        }
        if (!byPeer.isEmpty()) {
            running.set(true);
        }
        watches.values().forEach(watch -> watch.update(nowNs));
        if (suspension.mayHaveSlept(nowNs, loop.epochMs())) {
            // NATs have probably forgotten their mappings, so all connections are tested at once.
            paths.values().forEach(path -> path.onSuspension(nowNs));
        }
        byPeer.forEach((peer, own) -> paths.computeIfAbsent(peer, first -> new PeerPath(this, peer, nowNs))
                .check(own, nowNs));
        endRound(byPeer.keySet());
        if (timer == null) {
            timer = loop.timer(this::round);
        }
        timer.at(byPeer.isEmpty() ? Env.NEVER : nowNs + ROUND_NS);
    }

    private void endRound(Set<PeerId> peers) {
        for (PeerId peer : List.copyOf(paths.keySet())) {
            if (!peers.contains(peer)) {
                Objects.requireNonNull(paths.remove(peer)).close();
            }
        }
        for (PeerId relay : List.copyOf(relayDialers.keySet())) {
            if (!missingRelays.contains(relay)) {
                Objects.requireNonNull(relayDialers.remove(relay)).stop();
            }
        }
        missingRelays.clear();
        watches.values().removeIf(watch -> peers.isEmpty() || watch.isObsolete(nowNs));
        connectionsOfRound = null;
    }

    // ---- for the paths, during a round

    /** Returns the time at which this machine's network has last changed. */
    long networkChangedNs() {
        return host.findProtocol(NetworkChanges.class)
                .map(NetworkChanges::lastChangeNs)
                .orElse(Long.MIN_VALUE);
    }

    ConnectionWatch watch(HostConnection connection) {
        return watches.computeIfAbsent(connection.number(), first -> new ConnectionWatch(connection, nowNs));
    }

    /** Returns the connections to a peer that are open and not known to be silent, oldest first. */
    List<HostConnection> usable(PeerId peer) {
        Map<PeerId, List<HostConnection>> all = connectionsOfRound;
        if (all == null) {
            all = new LinkedHashMap<>();
            for (HostConnection connection : host.connections()) {
                ConnectionWatch watch = watches.get(connection.number());
                if (watch == null ? connection.isOpen() : watch.isUsable()) {
                    all.computeIfAbsent(connection.remote(), first -> new ArrayList<>())
                            .add(connection);
                }
            }
            connectionsOfRound = all;
        }
        return all.getOrDefault(peer, List.of());
    }

    /**
     * Tests the connection to a relay, or dials it if there is no usable one. Returns whether there is one.
     *
     * @param hurriedNs the time of the caller's last reason to hurry
     */
    boolean testRelay(Relay relay, long hurriedNs) {
        List<HostConnection> connections = usable(relay.id());
        if (!connections.isEmpty()) {
            watch(connections.getLast()).test(nowNs);
        } else {
            missingRelays.add(relay.id());
            relayDialers
                    .computeIfAbsent(relay.id(), id -> new Redialer(this, id))
                    .dial(List.of(relay.address()), /* sparing= */ false, hurriedNs, nowNs);
        }
        return !connections.isEmpty();
    }
}
