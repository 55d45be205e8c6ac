package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.host.listen.PathChoice;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.host.spi.InternalStream;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Connectivity;
import dev.starling.resumable.ResumableStreams;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A service of another peer, from {@link Tunnels#service}. It connects when it is first used, and again whenever the
 * connection has ended, so it survives restarts of the other peer. This class is thread-safe.
 */
public final class RemoteService {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The wait for hole punching. A stream that is not resumable stays on its connection, so it should not begin on a relay. */
    private static final Duration DIRECT_WAIT = Duration.ofSeconds(3);

    /** The wait if the relay is nearly useless for a tunnel. It covers a second DCUtR attempt. */
    private static final Duration DIRECT_WAIT_IF_LIMITED = Duration.ofSeconds(10);

    /** The wait for a response on any connection, after which the service dials again with its own addresses. */
    private static final Duration TEST_TIMEOUT = Duration.ofSeconds(3);

    /** A new connection can close at once, for example if both peers have dialed and one connection is redundant. */
    private static final int ATTEMPTS_ON_CLOSING = 4;

    private static final Duration CLOSING_PAUSE = Duration.ofMillis(50);

    private final Peer peer;
    private final ProtocolHost host;
    private final BiFunction<Peer, Duration, Connection> dial;
    private final String name;
    private final TunnelContext context;
    private final TunnelStreams ownStreams;
    private volatile @Nullable PeerId remote;
    private volatile Duration timeout = TIMEOUT;
    private volatile @Nullable Delegation delegation;
    private final AtomicBoolean refreshing = new AtomicBoolean();
    private final List<Runnable> udpListeners = new CopyOnWriteArrayList<>();

    /** Guards the following fields. Concurrent callers share one attempt to connect. */
    private final HostMutex mutex;

    private volatile Peer dialer;
    private volatile @Nullable Connection checked;
    /** The connection of the last granted access request, if the service is a UDP port. */
    private volatile @Nullable Connection udpGrant;

    /**
     * The connection of the last granted access request, or null for a foreign program. The other side forgets the grant with its last
     * connection, and this side cannot tell whether a later one overlapped with it there.
     */
    private @Nullable Connection grant;

    /** Null unless the other side is a foreign program. */
    private @Nullable TcpPreference tcpPreference;

    private final AtomicLong attempts = new AtomicLong();
    private long failedAttempt;
    private @Nullable PeerException failure;

    private record Delegation(Identity principal, Supplier<Peer> fallback) {}

    RemoteService(
            Peer peer,
            BiFunction<Peer, Duration, Connection> dial,
            Optional<PeerId> remote,
            String name,
            TunnelContext context) {
        this.peer = peer;
        this.dial = dial;
        this.remote = remote.orElse(null);
        this.name = name;
        this.context = context;
        dialer = peer;
        host = ProtocolHost.of(peer);
        mutex = new HostMutex(host);
        ownStreams = new TunnelStreams(host, context.events());
    }

    private long nowNs() {
        return host.eventLoop().nowNs();
    }

    /** Returns the id of the peer that exposes the service, or the local peer's id while it is unknown. */
    PeerId peerId() {
        PeerId known = remote;
        return known == null ? peer.peerId() : known;
    }

    /** Returns the local peer that holds the connection, which the fallback may replace. */
    Peer dialer() {
        return dialer;
    }

    /** Returns the name of the service. */
    public String name() {
        return name;
    }

    /** Returns the part of {@link Tunnels#usage} that the streams of this instance have caused. Does not block. */
    public List<TunnelUsage> usage() {
        return ownStreams.usage();
    }

    /** Sets the time limit for finding the peer, and for each later step of opening a stream. The default is 30 seconds. */
    public RemoteService timeout(Duration value) {
        timeout = value;
        return this;
    }

    /**
     * Uses the permissions of another identity. libp2p expects one host for each peer id, so several processes that
     * share an identity should each connect under a temporary one and call this method before their first connection.
     * All services of one remote peer must use the same principal.
     *
     * @param principal the identity that signs the delegation, which is valid only from this peer to the service's peer
     * @param fallback opens a peer with the principal's identity. It is called at most once, if the other side is a
     *     program such as Kubo that does not know delegations
     */
    public RemoteService onBehalfOf(Identity principal, Supplier<Peer> fallback) {
        delegation = new Delegation(principal, fallback);
        return this;
    }

    /**
     * Blocks until there is a connection to the peer, and checks that the service may be used. It waits a few seconds
     * for hole punching before it settles for a relay.
     *
     * @throws PeerException with {@code NOT_FOUND} if the peer has no such service, {@code RESET} and the subcode
     *     {@link PeerException#ACCESS_DENIED} if it refuses access, or the codes of {@link Peer#connect(java.util.List, Duration)}
     */
    public Connection connect() {
        return retryIfClosing(this::connectOnce);
    }

    private <T> T retryIfClosing(Supplier<T> operation) {
        for (int attempt = 1; ; attempt++) {
            try {
                return operation.get();
            } catch (PeerException e) {
                if (e.code() != PeerException.Code.CLOSED || attempt == ATTEMPTS_ON_CLOSING) {
                    throw e;
                }
            }
            host.pending().await(CLOSING_PAUSE.multipliedBy(attempt));
        }
    }

    private Connection connectOnce() {
        long earlierAttempts = attempts.get();
        return mutex.locked(() -> {
            // An attempt that began before this call may have failed for a reason that no longer holds.
            PeerException shared = failure;
            if (shared != null && failedAttempt > earlierAttempts) {
                throw new PeerException(shared.code(), String.valueOf(shared.getMessage()), shared);
            }
            return connectOrRememberFailure();
        });
    }

    /** Connects like {@link #connect}, and fails with {@code PROTOCOL} unless the service is a UDP port. */
    void connectForUdp() {
        connect();
        if (udpGrant == null) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the service " + name
                            + " is not a UDP port; remove /udp from the local address, or add it to the target");
        }
    }

    /** Returns whether the other side takes datagrams now, which is already so while {@link #connect} waits for a direct path. */
    boolean acceptsUdp() {
        Connection granted = udpGrant;
        Connection current = checked;
        return granted != null && (granted.isOpen() || (current != null && current.isOpen()));
    }

    /** Adds a listener, which must not block, for each event after which {@link #acceptsUdp} may have become true. */
    void addUdpListener(Runnable listener) {
        udpListeners.add(listener);
    }

    void removeUdpListener(Runnable listener) {
        udpListeners.remove(listener);
    }

    private Connection connectOrRememberFailure() {
        long beganNs = nowNs();
        long attempt = attempts.incrementAndGet();
        try {
            Connection connection = checked;
            if (connection == null || !isCurrent(connection)) {
                connection = establish(beganNs);
            } else {
                connection = preferTcp(connection);
            }
            Connection earlier = checked;
            checked = connection;
            if (!connection.equals(earlier)) {
                udpListeners.forEach(Runnable::run);
            }
            return connection;
        } catch (PeerException e) {
            checked = null;
            udpGrant = null;
            failure = e;
            failedAttempt = attempt;
            throw e;
        }
    }

    private boolean isCurrent(Connection connection) {
        return connection.isOpen()
                && (grant == null || grant.isOpen())
                && !(connection.relayed()
                        && DirectConnections.preferred(dialer, peerId()).isPresent())
                && connection
                        .relayLimit()
                        .filter(limit -> limit.nearlyReached().isDone())
                        .isEmpty()
                && responds(connection);
    }

    /**
     * Returns whether a connection works and is still the host's choice. A NAT or a restart may have ended it silently, and a stream whose
     * first frame is lost cannot resume. Another connection may lead to a new process, which needs a new access request.
     */
    private boolean responds(Connection connection) {
        Optional<PathChoice> paths = ProtocolHost.of(dialer).findProtocol(PathChoice.class);
        if (paths.isEmpty()) {
            return connection.isOpen();
        }
        HostConnection own = InternalConnection.of(connection);
        Pending<Connection> verified = paths.get().verify(own);
        Optional<Connection> working = verified.await(TEST_TIMEOUT);
        if (working.isEmpty() && verified.cancel()) {
            paths.get().retire(own);
        }
        return connection.isOpen()
                && working.filter(one -> one.number() == connection.number()).isPresent();
    }

    private Connection establish(long beganNs) {
        // A killed process ends its TCP connections, but its QUIC connections only fall silent.
        PeerId known = remote;
        for (Connection left : dialer.connections()) {
            if (known != null && left.remote().equals(known) && left.isOpen()) {
                responds(left);
            }
        }
        Connection first = dial.apply(dialer, timeout);
        remote = first.remote();
        Delegation acting = delegation;
        Optional<Identity> principal = Optional.ofNullable(acting).map(Delegation::principal);
        long requestedNs = nowNs();
        boolean starling;
        try {
            Optional<AccessResponse> granted = AccessClient.request(dialer, first, name, principal, timeout);
            starling = granted.isPresent();
            grant = starling ? first : null;
            udpGrant = granted.filter(AccessResponse::udp).isPresent() ? first : null;
            udpListeners.forEach(Runnable::run);
        } catch (PeerException e) {
            // A connection that fell silent is replaced. One that the peer closed at once gets only a few attempts.
            long nowNs = nowNs();
            if (first.isOpen()
                    || nowNs - requestedNs < TEST_TIMEOUT.toNanos()
                    || !timeout.minusNanos(nowNs - beganNs).isPositive()) {
                throw e;
            }
            return establish(beganNs);
        }
        if (!starling && acting != null) {
            first.close();
            dialer = acting.fallback().get();
            delegation = null;
            return establish(beganNs);
        }
        tcpPreference = starling ? null : new TcpPreference();
        Connection connection = preferTcp(preferDirect(first));
        if (starling
                && !first.isOpen()
                && connection.isOpen()
                && timeout.minusNanos(nowNs() - beganNs).isPositive()) {
            return establish(beganNs);
        }
        ProtocolHost.of(dialer).protect(peerId(), Tunnels.protocol(name), true);
        if (connection.relayed()) {
            context.events()
                    .accept(new TunnelEvent(TunnelEvent.Kind.RELAYED, name, peerId(), describeRelay(connection)));
        }
        return connection;
    }

    private Connection preferTcp(Connection connection) {
        return tcpPreference == null ? connection : tcpPreference.apply(dialer, connection);
    }

    private Connection preferDirect(Connection first) {
        boolean limited = first.relayLimit().isPresent();
        return DirectConnections.await(
                dialer,
                first,
                limited ? DIRECT_WAIT_IF_LIMITED : DIRECT_WAIT,
                () -> !first.isOpen()
                        || (!limited && Connectivity.whyRelayed(dialer, first).isPresent()));
    }

    private String describeRelay(Connection connection) {
        String why = Connectivity.whyPreferred(connection)
                .or(() -> Connectivity.whyRelayed(dialer, connection))
                .orElse("hole punching has not succeeded");
        return "there is no direct path (" + why + "), so the data goes through a relay"
                + connection
                        .relayLimit()
                        .map(limit -> " that ends the connection after about "
                                + limit.bytesLeft().stream()
                                        .mapToObj(bytes -> bytes / 1024 + " KiB or ")
                                        .findFirst()
                                        .orElse("")
                                + limit.timeLeft()
                                        .map(time -> time.toSeconds() + " seconds")
                                        .orElse("that")
                                + ". Use a relay without limits ('starling seed --all'), or forward a port at one"
                                + " side's router")
                        .orElse("");
    }

    /**
     * Opens one connection to the service as a stream, blocking like {@link #connect}. If the other side cannot reach
     * its target, it resets the stream. If both sides allow it, the stream is a {@link dev.starling.resumable.ResumableStream}.
     *
     * @throws PeerException with the codes of {@link #connect} and {@link Connection#open(String...)}
     */
    public Stream open() {
        return retryIfClosing(this::openOnce);
    }

    private Stream openOnce() {
        Connection connection = connectOnce();
        if (udpGrant != null) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the service " + name + " is a UDP port; forward it to a local address such as 127.0.0.1:5300/udp");
        }
        try {
            Stream stream = ResumableStreams.on(dialer)
                    .open(connection, Tunnels.protocol(name), context.resumeTimeout(), timeout);
            TunnelStreams.Key key = new TunnelStreams.Key(name, peerId(), false);
            context.streams().add(key, stream, () -> onResumed(stream));
            ownStreams.add(key, InternalStream.of(stream)::usage);
            return stream;
        } catch (PeerException e) {
            throw e.code() == PeerException.Code.PROTOCOL ? AccessClient.unknownService(name) : e;
        }
    }

    /** The two machines may now be in one local network, which an access request discovers. */
    private void onResumed(Stream stream) {
        if (stream.connection().relayed() && refreshing.compareAndSet(false, true)) {
            host.spawn("tunnel " + name, () -> {
                try {
                    connect();
                } catch (PeerException e) {
                    // The stream continues through the relay, and the next connection reports the problem.
                } finally {
                    refreshing.set(false);
                }
            });
        }
    }
}
