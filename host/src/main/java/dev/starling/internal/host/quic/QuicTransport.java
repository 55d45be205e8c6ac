package dev.starling.internal.host.quic;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.host.flow.DefaultSwarmConfig;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.flow.ReceiveWindow;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.host.transport.ConnectionTransport;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.quic.HandshakeLimits;
import dev.starling.internal.quic.MemoryBudget;
import dev.starling.internal.quic.QuicConfig;
import dev.starling.internal.quic.stream.StreamLimits;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The QUIC transport of one peer. It has a socket for each listen address, and dials from such a port if it can, so that remote peers
 * observe an address at which they can connect. All of its state belongs to one event loop.
 */
public final class QuicTransport implements ConnectionTransport {
    private static final long BUDGET_BYTES_MIN = 16 << 20;

    final QuicEnvironment environment;
    final LinkLoop loop;
    final QuicConfig config;
    final long budgetBytes;
    final MemoryBudget budget;
    /** The host's log of limits, which a listener supplies. */
    volatile Consumer<Limit> reached = limit -> {};

    final Credentials credentials;
    final TransportCounters counters = new TransportCounters();

    private final List<QuicSocket> sockets = new ArrayList<>();
    private boolean closed;

    /** Creates a transport, whose configuration should derive from {@link #config(int)}. */
    public QuicTransport(QuicEnvironment environment, Identity identity, QuicConfig config, HeapBudgets budgets) {
        this.environment = environment;
        this.config = config;
        loop = environment.loop();
        budgetBytes = Math.max(BUDGET_BYTES_MIN, budgets.limitBytes(HeapBudgets.Use.QUIC));
        budget = new MemoryBudget(budgetBytes);
        credentials = new Credentials(identity, loop);
    }

    /**
     * Returns the configuration for a host, whose multiplexer decides on the size of each send buffer.
     *
     * @param inboundStreams the peer's limit for the streams of one connection, which applies if it is above the default
     */
    public static QuicConfig config(int inboundStreams) {
        StreamLimits usual = StreamLimits.DEFAULT;
        return new QuicConfig()
                .streams(new StreamLimits(
                        Math.max(usual.inboundStreams(), inboundStreams),
                        ReceiveWindow.INITIAL_BYTES,
                        usual.connectionBytes(),
                        Integer.MAX_VALUE));
    }

    /** Returns the limits on handshakes for a heap. Each of the clients that the host can hold may arrive at once, a quarter from one address. */
    public static HandshakeLimits handshakeLimits(long heapBytes) {
        HandshakeLimits usual = HandshakeLimits.DEFAULT;
        int max = Math.max(usual.max(), DefaultSwarmConfig.inboundConnections(heapBytes));
        return new HandshakeLimits(usual.retryFrom(), usual.retryFromPerSource(), max, max / 4, usual.timeoutNs());
    }

    @Override
    public boolean handles(Multiaddr address) {
        return QuicAddress.of(address).isPresent();
    }

    /** Creates the certificates ahead of time, because that takes longer than a handshake. */
    @Override
    public void prepare(Multiaddr address) {
        environment.call(credentials::client);
    }

    @Override
    public Listening listen(Multiaddr address, ConnectionAcceptor acceptor) {
        QuicAddress local = QuicAddress.of(address)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.BAD_ADDRESS,
                        "cannot use QUIC at " + address
                                + ": expected /ip4/ADDRESS/udp/PORT/quic-v1, or the same with /ip6"));
        reached = acceptor::reached;
        Listener listener = new Listener(environment.call(() -> bind(local, acceptor)));
        if (listener.addresses().isEmpty()) {
            listener.close();
            throw new PeerException(
                    PeerException.Code.CANNOT_BIND,
                    "cannot listen on " + address + ": no interface of this machine has an address of that family");
        }
        return listener;
    }

    private QuicSocket bind(QuicAddress local, @Nullable ConnectionAcceptor acceptor) {
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED, "the local peer is closed; open another with World.peer");
        }
        QuicSocket socket = new QuicSocket(this, local, acceptor);
        sockets.add(socket);
        return socket;
    }

    void forget(QuicSocket socket) {
        sockets.remove(socket);
    }

    @Override
    public Dialing dial(Multiaddr address, DialMode mode, ConnectionAcceptor connected, Dialing.Failure failure) {
        Attempt attempt = new Attempt(this, address.withoutPeerId().orElse(address), failure);
        return attempt.start(to -> {
            if (mode == DialMode.Kind.ACCEPT_HOLE_PUNCH) {
                new HolePunch(listenerFor(to), to.endpoint(), attempt).send();
            } else if (mode == DialMode.Kind.ANONYMOUS) {
                // It needs a new socket, because the remote NAT may already admit the others.
                dialOnce(bindFor(to, 0), to, credentials.anonymousClient(), attempt, connected);
            } else if (mode instanceof DialMode.FromPort(int port)) {
                dialOnce(bindFor(to, port), to, credentials.client(), attempt, connected);
            } else {
                QuicSocket socket = mode == DialMode.Kind.FROM_ANY_PORT
                        ? dialOnly(to)
                        : find(to, true).orElseGet(() -> dialOnly(to));
                socket.dial(to.endpoint(), credentials.client(), attempt, connected);
            }
        });
    }

    /** Dials from a socket that closes with the connection. */
    private static void dialOnce(
            QuicSocket socket, QuicAddress to, HandshakeSetup setup, Attempt attempt, ConnectionAcceptor connected) {
        socket.dial(to.endpoint(), setup, attempt, connected);
        socket.retire();
    }

    private QuicSocket listenerFor(QuicAddress to) {
        return find(to, true)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.UNREACHABLE, "this peer has no QUIC listener that can punch a hole for it"));
    }

    private Optional<QuicSocket> find(QuicAddress to, boolean listening) {
        return sockets.stream()
                .filter(socket -> socket.isListening() == listening
                        && !socket.isRetiring()
                        && socket.port.routeTo(to.endpoint(), to.zone()))
                .findFirst();
    }

    private QuicSocket dialOnly(QuicAddress to) {
        return find(to, false).orElseGet(() -> bindFor(to, 0));
    }

    private QuicSocket bindFor(QuicAddress to, int port) {
        QuicAddress local = environment
                .listenIp()
                .towards(List.of(to.endpoint()))
                .filter(ip -> to.zone().isEmpty())
                .map(ip -> new QuicAddress(new Endpoint(ip, port), ""))
                .orElseGet(() -> to.wildcard(port));
        QuicSocket socket = bind(local, null);
        try {
            if (socket.port.routeTo(to.endpoint(), to.zone())) {
                return socket;
            }
            throw new PeerException(PeerException.Code.UNREACHABLE, "this machine has no route to it");
        } catch (PeerException unusable) {
            socket.retire();
            throw unusable;
        }
    }

    /** Adds this transport's counters to those of its link driver. */
    public void addCountersTo(Map<String, Long> totals) {
        counters.addTo(totals);
    }

    /** Closes all connections and sockets, and passes the code to their owners. Call this on the loop. */
    public void close(String code, String reason) {
        closed = true;
        List.copyOf(sockets).forEach(socket -> socket.close(code, reason));
    }

    private record Listener(QuicSocket socket) implements Listening {
        @Override
        public List<Multiaddr> addresses() {
            int port = socket.port.local().port();
            return socket.isClosed()
                    ? List.of()
                    : socket.port.addresses().stream()
                            .map(ip -> QuicAddress.multiaddr(new Endpoint(ip, port)))
                            .toList();
        }

        @Override
        public boolean changes() {
            return socket.port.local().ip().isWildcard();
        }

        /** Stops accepting. Connections keep using the port, so it is released when the last one closes. */
        @Override
        public void close() {
            if (!socket.isClosed()) {
                socket.transport.environment.call(() -> {
                    socket.retire();
                    return socket;
                });
            }
        }
    }
}
