package dev.starling.reach;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.internal.nat.holepunch.PathSignallingStream;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds direct UDP paths to relayed peers through NATs that {@link HolePuncher} cannot traverse. Both run concurrently,
 * because it is not known in advance which will succeed first. Both peers must support this protocol. Runs on the
 * host's event loop unless a method states otherwise.
 */
final class UdpTraversalService implements HostProtocol {
    private static final int REFLECTORS_MAX = 8;
    private static final int ATTEMPTS_MAX = 4;
    /** The interval between invitations. An invited peer has responded by then. */
    private static final long INVITATION_NS = 250_000_000L;

    private final PathTracker paths;
    private final NatDiagnostics diagnostics;
    private volatile @Nullable ProtocolHost host;
    /** The STUN endpoints of each relay. Also read on the connections' event loops. */
    private final Map<PeerId, List<Endpoint>> reflectors = new ConcurrentHashMap<>();

    /** The active attempts by peer. Also read on the event loops of connections that receive a traversal stream. */
    private final Map<PeerId, UdpTraversalAttempt> attempts = new ConcurrentHashMap<>();

    /** The peers whose attempt could not start yet, longest waiting first. */
    private final Map<PeerId, HostConnection> waiting = new LinkedHashMap<>();

    /** The peers whose attempt was refused for lack of capacity. They are later invited to retry. */
    private final Map<PeerId, HostConnection> refused = new LinkedHashMap<>();

    private boolean inviting;
    private final Map<PeerId, LinkLoop.Timer> retries = new HashMap<>();
    private final PunchBackoff backoff = new PunchBackoff(/* soon= */ true);
    private final SprayRateLimit sprayLimit = new SprayRateLimit();

    UdpTraversalService(PathTracker paths, NatDiagnostics diagnostics) {
        this.paths = paths;
        this.diagnostics = diagnostics;
    }

    ProtocolHost host() {
        ProtocolHost present = host;
        if (present == null) {
            throw new IllegalStateException("this protocol has not been added to a host yet");
        }
        return present;
    }

    PathTracker paths() {
        return paths;
    }

    NatDiagnostics diagnostics() {
        return diagnostics;
    }

    SprayRateLimit sprayLimit() {
        return sprayLimit;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(PathSignallingStream.PROTOCOL, this::serveStream);
    }

    /**
     * Returns STUN endpoints, alternating between relays, because detecting all NAT types requires different IP
     * addresses.
     */
    List<Endpoint> reflectors() {
        List<List<Endpoint>> all = List.copyOf(reflectors.values());
        List<Endpoint> chosen = new ArrayList<>();
        for (int i = 0; i < REFLECTORS_MAX; i++) {
            int index = i;
            all.stream()
                    .filter(of -> of.size() > index && chosen.size() < REFLECTORS_MAX)
                    .forEach(of -> chosen.add(of.get(index)));
        }
        return chosen;
    }

    // ---- relays

    @Override
    public void identified(HostConnection connection, Identified identified) {
        if (!connection.relayed()) {
            if (connection.supportsProtocol(PathSignallingStream.WITNESS)
                    && !reflectors.containsKey(connection.remote())) {
                requestReflectors(connection);
            }
        } else if (!connection.supportsProtocol(PathSignallingStream.PROTOCOL)) {
            end(connection.remote(), "way-not-spoken");
        } else if (!connection.outbound()) {
            begin(connection);
        }
    }

    private void requestReflectors(HostConnection relay) {
        Optional<IpAddress> ip =
                relay.remoteAddress().endpoint().map(Endpoint::ip).filter(IpAddress::v4);
        if (ip.isPresent()) {
            ObservedAddressQuery.send(relay, Optional.empty(), reply -> {
                List<Endpoint> endpoints = reply.ports().stream()
                        .map(port -> new Endpoint(ip.get(), port))
                        .toList();
                if (!endpoints.isEmpty()) {
                    reflectors.put(relay.remote(), endpoints);
                    host().eventLoop().execute(this::beginWaiting);
                }
            });
        }
    }

    /** Asks the relay of a relayed connection for the remote peer's observed IP address. */
    void queryObservedAddress(HostConnection connection, Consumer<IpAddress> answer) {
        List<Multiaddr.Component> components = connection.remoteAddress().components();
        for (int i = 1; i < components.size(); i++) {
            if (components.get(i).protocol() == MultiaddrProtocol.P2P_CIRCUIT) {
                Optional<PeerId> relay = Multiaddr.of(components.subList(0, i)).peerId();
                host().connections().stream()
                        .filter(one ->
                                !one.relayed() && Optional.of(one.remote()).equals(relay))
                        .filter(one -> one.supportsProtocol(PathSignallingStream.WITNESS))
                        .findFirst()
                        .ifPresent(one -> ObservedAddressQuery.send(
                                one,
                                Optional.of(connection.remote()),
                                reply -> reply.observedIp().ifPresent(answer)));
                return;
            }
        }
    }

    /**
     * Starts NAT detection for a relayed connection while identify is still running, or ends the attempt if the
     * connection is direct. Runs on the connection's event loop.
     */
    @Override
    public void opened(HostConnection connection) {
        ProtocolHost joined = host;
        if (joined != null) {
            joined.eventLoop().execute(() -> {
                if (!connection.relayed()) {
                    end(connection.remote(), "way-there");
                } else if (shouldAttempt(connection)) {
                    newAttempt(connection).begin();
                }
            });
        }
    }

    private void end(PeerId peer, String code) {
        UdpTraversalAttempt attempt = attempts.get(peer);
        if (attempt != null) {
            attempt.end(code);
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        reflectors.remove(peer);
        backoff.forget(peer);
        waiting.remove(peer);
        refused.remove(peer);
        cancelRetry(peer);
        end(peer, "way-alone");
    }

    // ---- attempts

    private boolean shouldAttempt(HostConnection connection) {
        return connection.isOpen()
                && hasRoom()
                && !attempts.containsKey(connection.remote())
                && !isDirect(connection.remote());
    }

    private boolean hasRoom() {
        return !reflectors.isEmpty() && attempts.size() < ATTEMPTS_MAX;
    }

    boolean isDirect(PeerId peer) {
        return DirectConnections.exist(host(), peer);
    }

    /** Creates an attempt. The peer that accepted the relayed connection is the controlling side. */
    private UdpTraversalAttempt newAttempt(HostConnection connection) {
        // Under load, the remote peer often has no capacity either, so starting eagerly would waste sockets and a
        // thread.
        UdpTraversalAttempt attempt = new UdpTraversalAttempt(
                this, connection, /* chooses= */ !connection.outbound(), /* eager= */ attempts.isEmpty());
        attempts.put(connection.remote(), attempt);
        return attempt;
    }

    /** Starts or queues an attempt on an inbound relayed connection. */
    void begin(HostConnection connection) {
        if (!connection.supportsProtocol(PathSignallingStream.PROTOCOL)) {
            return;
        }
        UdpTraversalAttempt prepared = attempts.get(connection.remote());
        UdpTraversalAttempt attempt = shouldAttempt(connection) ? newAttempt(connection) : prepared;
        if (attempt != null && attempt.claimStream(connection)) {
            connection
                    .loop()
                    .execute(() -> connection.open(
                            List.of(PathSignallingStream.PROTOCOL),
                            new StreamUse<>(new PathSignallingStream(), attempt)));
        } else if (connection.isOpen()
                && !isDirect(connection.remote())
                && (attempt == null || attempt.connection().number() != connection.number())) {
            waiting.put(connection.remote(), connection);
        }
    }

    private void beginWaiting() {
        List<HostConnection> all = List.copyOf(waiting.values());
        waiting.clear();
        for (HostConnection next : all) {
            // Checking whether the peer still needs an attempt scans all connections, so do that only when it is its
            // turn.
            if (hasRoom() || attempts.containsKey(next.remote())) {
                begin(next);
            } else {
                waiting.put(next.remote(), next);
            }
        }
        invite();
    }

    /**
     * Invites a refused peer to retry. Only the callee starts an attempt, and an empty stream signals to it that there
     * is capacity now.
     */
    private void invite() {
        if (inviting || !hasRoom()) {
            return;
        }
        refused.values().removeIf(one -> !one.isOpen() || isDirect(one.remote()));
        Optional<HostConnection> next =
                refused.values().stream().filter(this::shouldAttempt).findFirst();
        if (next.isEmpty()) {
            return;
        }
        inviting = true;
        HostConnection connection = next.get();
        refused.remove(connection.remote());
        connection.loop().execute(() -> connection.open(List.of(PathSignallingStream.PROTOCOL), emptyStream()));
        LinkLoop home = host().eventLoop();
        home.timer(() -> {
                    inviting = false;
                    invite();
                })
                .at(home.nowNs() + INVITATION_NS);
    }

    /** Returns an empty stream, whose opening is the whole signal. */
    static StreamUse<Boolean> emptyStream() {
        return new StreamUse<>(new PathSignallingStream(), new StreamUse.Result<Boolean>() {
            @Override
            public void opened(OpenedStream open) {
                open.finish();
            }

            @Override
            public void ended(String code, String reason) {}
        });
    }

    /** Serves an inbound traversal stream. Runs on the connection's event loop. */
    private StreamUse<?> serveStream(HostConnection connection) {
        if (connection.relayed() && !connection.outbound()) {
            host().eventLoop().execute(() -> {
                backoff.forget(connection.remote());
                begin(connection);
            });
            return emptyStream();
        }
        UdpTraversalAttempt prepared = attempts.get(connection.remote());
        if (prepared != null && !prepared.isControlling() && prepared.claimStream(connection)) {
            return new StreamUse<>(new PathSignallingStream(), prepared);
        }
        UdpTraversalAttempt attempt =
                new UdpTraversalAttempt(this, connection, /* chooses= */ false, /* eager= */ false);
        host().eventLoop().execute(() -> admit(attempt));
        return new StreamUse<>(new PathSignallingStream(), attempt);
    }

    /**
     * Begins or refuses an attempt that the remote peer controls. After a mutual dial, both peers may control one. The attempt of the
     * peer with the higher id then continues, and nobody is invited, because two invitations would make the attempts cross again.
     */
    private void admit(UdpTraversalAttempt attempt) {
        HostConnection connection = attempt.connection();
        PeerId peer = connection.remote();
        boolean allowed = connection.relayed() && connection.outbound();
        UdpTraversalAttempt own = attempts.get(peer);
        boolean crossed = own != null && own.isControlling();
        if (allowed && own != null && crossed && host().identity().peerId().compareTo(peer) < 0) {
            attempts.remove(peer);
            own.end("way-crossed");
        }
        if (allowed && shouldAttempt(connection)) {
            attempts.put(peer, attempt);
            attempt.begin();
            return;
        }
        attempt.refuse();
        if (!crossed && connection.relayed() && connection.isOpen()) {
            refused.put(peer, connection);
        }
    }

    /** Called when an attempt has ended. Retries with backoff while the connection is still relayed. */
    void attemptEnded(UdpTraversalAttempt attempt) {
        HostConnection connection = attempt.connection();
        PeerId peer = connection.remote();
        boolean ran = attempts.remove(peer, attempt);
        if (ran) {
            beginWaiting();
        }
        if (!ran
                || !connection.isOpen()
                || isDirect(peer)
                || !attempt.isControlling()
                || !connection.supportsProtocol(PathSignallingStream.PROTOCOL)) {
            return;
        }
        LinkLoop home = host().eventLoop();
        cancelRetry(peer);
        LinkLoop.Timer retry = home.timer(() -> begin(connection));
        retries.put(peer, retry);
        retry.at(home.nowNs() + backoff.failed(peer));
    }

    private void cancelRetry(PeerId peer) {
        LinkLoop.Timer planned = retries.remove(peer);
        if (planned != null) {
            planned.at(Env.NEVER);
        }
    }
}
