package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.quic.crypto.Tokens;
import dev.starling.internal.quic.wire.AckFrame;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.WireReader;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The QUIC connections of one UDP socket, in both roles. The driver passes a burst of datagrams to {@link #receive}, and calls
 * {@link #poll} at {@link #deadlineNs}. Connections send only during a poll, so one packet acknowledges a whole burst and can carry the
 * application's response. This class is not thread-safe.
 */
public final class QuicEndpoint {
    /** Takes the outputs of an endpoint. */
    public interface Driver {
        /**
         * Sends consecutive datagrams of {@code segmentBytes}, of which the last may be shorter. That is the form of segmentation offload.
         * The array is valid only during this call, which must not use the endpoint.
         */
        void send(Endpoint to, byte[] batch, int length, int segmentBytes);

        /** Sends from the local address at which a datagram was received, or from any if that is null. */
        default void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
            send(to, batch, length, segmentBytes);
        }

        /** Returns the local address that the system now selects for a destination, or null if that is unknown. */
        default @Nullable IpAddress sourceFor(Endpoint to) {
            return null;
        }

        /**
         * Reports that the state, the streams or the datagrams of a connection may have changed. An inbound connection first appears when its
         * handshake is complete. The driver may use any connection during this call.
         */
        void changed(QuicConnection connection);

        void count(QuicCounter counter);

        /** Reports that a client was refused because of these limits. This call must not use the endpoint. */
        default void reached(HandshakeLimits limits) {}

        /** Returns where the events of a new connection go, or null if they are not logged. */
        default Qlog.@Nullable Sink qlog(Bytes originalId, boolean client) {
            return null;
        }

        /** Returns what takes the TLS secrets of a new connection as lines of a key log (RFC 9850), or null. */
        default @Nullable Consumer<String> keyLog() {
            return null;
        }

        /** Reports that a poll has become due. This call must not use the endpoint. */
        default void woken() {}

        /** Returns whether the socket drops what exceeds the path's MTU. If it does not, datagrams keep the base size. */
        default boolean forbidsFragmentation() {
            return true;
        }

        /** Reports an exception from a connection or from {@link #changed}. That connection closes, and the others continue. */
        default void threw(RuntimeException bug) {
            throw bug;
        }
    }

    final QuicConfig config;
    final Driver driver;
    final Tokens tokens;
    public final Routes routes;
    final Acceptor acceptor;
    final Scheduler scheduler;
    public final MemoryBudget budget;

    // The connections take turns, and so share this working memory.
    final Batch batch;
    final PacketHeader header = new PacketHeader();
    final WireReader frames = new WireReader();
    final AckFrame ack = new AckFrame();
    final byte[] plaintext = new byte[QuicConfig.RECEIVE_BYTES_MAX];

    /** The local address of the datagram that is being received, if the driver knows it. */
    @Nullable
    IpAddress destination;

    private final StatelessResponder responder;
    private final Set<QuicConnection> connections = new LinkedHashSet<>();

    /**
     * Creates an endpoint.
     *
     * @param resetKey the secret behind stateless resets. It should survive a restart, and no other running endpoint may have it (RFC 9000 §21.11)
     */
    public QuicEndpoint(QuicConfig config, MemoryBudget budget, Bytes resetKey, Driver driver, RandomGenerator random) {
        this.config = config;
        this.driver = driver;
        tokens = new Tokens(resetKey, random);
        routes = new Routes(tokens);
        this.budget = budget;
        scheduler = new Scheduler(driver::woken);
        batch = new Batch(driver);
        responder = new StatelessResponder(this);
        acceptor = new Acceptor(this, responder);
    }

    /** Accepts clients with these credentials, or refuses them if the argument is null, as it is initially. */
    public void listen(@Nullable HandshakeSetup server) {
        acceptor.setup = server;
    }

    public QuicConnection connect(Endpoint to, HandshakeSetup client, Env<?> env) {
        return add(to, client, HandshakeIds.forClient(env.random()), env);
    }

    QuicConnection add(Endpoint remote, HandshakeSetup setup, HandshakeIds ids, Env<?> env) {
        QuicConnection connection = new QuicConnection(this, remote, setup, ids, env);
        connections.add(connection);
        budget.holders.add(connection);
        connection.wake();
        return connection;
    }

    /** Returns the connections, including those that are closing. */
    public List<QuicConnection> connections() {
        return List.copyOf(connections);
    }

    public int connectionCount() {
        return connections.size();
    }

    /** Handles a datagram of a socket that has only one address. */
    public void receive(Endpoint from, byte[] datagram, int offset, int length, Env<?> env) {
        receive(from, null, datagram, offset, length, env);
    }

    /**
     * Handles a datagram, whose bytes it overwrites. No content makes this method throw.
     *
     * @param to the local address at which it has arrived, and from which a server responds, or null if that is unknown
     */
    public void receive(Endpoint from, @Nullable IpAddress to, byte[] datagram, int offset, int length, Env<?> env) {
        destination = to;
        int end = offset + length;
        boolean valid =
                length <= QuicConfig.RECEIVE_BYTES_MAX && from.port() != 0 && header.parse(datagram, offset, end);
        QuicConnection connection = valid ? routes.find(header, from) : null;
        if (connection != null && connection.receive(from, end, env)) {
            budget.enforce();
            return;
        }
        QuicConnection reset =
                length < StatelessResponder.RESET_BYTES_MIN ? null : routes.findByResetToken(datagram, end);
        if (reset != null && reset.paths.find(from) != null) {
            reset.end(new Closure(
                    Closure.Cause.STATELESS_RESET,
                    0,
                    "the remote peer has restarted or has closed the connection (stateless reset)"));
        } else if (!valid) {
            driver.count(QuicCounter.DROPPED_MALFORMED);
        } else if (connection == null) {
            receiveUnrouted(from, length, env);
        }
    }

    private void receiveUnrouted(Endpoint from, int datagramBytes, Env<?> env) {
        if (header.type == PacketHeader.Type.INITIAL) {
            acceptor.onInitial(from, datagramBytes, env);
            return;
        }
        driver.count(QuicCounter.DROPPED_UNKNOWN_CONNECTION);
        if (header.type == PacketHeader.Type.ONE_RTT) {
            responder.reset(header, from, env);
        } else if (header.type == PacketHeader.Type.OTHER_VERSION
                && datagramBytes >= PacketHeader.BASE_DATAGRAM_BYTES) {
            responder.negotiateVersion(header, from, env);
        }
    }

    /** Returns the time of the next {@link #poll}, which any use of the endpoint, its connections or their streams can advance. */
    public long deadlineNs() {
        return scheduler.deadlineNs();
    }

    /** Gives one turn to each connection that has work: it runs its timers, reports to the driver, and sends. */
    public void poll(Env<?> env) {
        for (int turns = scheduler.collectDue(env.nowNs()); turns > 0; turns--) {
            QuicConnection connection = scheduler.beginTurn();
            boolean again = connection.takeTurn(env);
            if (connection.state() == QuicConnection.State.CLOSED) {
                remove(connection);
            } else {
                scheduler.endTurn(connection.entry, again, connection.deadlineNs());
            }
            budget.enforce();
        }
    }

    private void remove(QuicConnection connection) {
        connection.release();
        connections.remove(connection);
        scheduler.remove(connection.entry);
    }

    /** Sends CONNECTION_CLOSE on all connections, and releases their memory. The endpoint must not be used afterwards. */
    public void close(Env<?> env) {
        connections.forEach(connection -> connection.close(0));
        poll(env);
        connections().forEach(this::remove);
    }
}
