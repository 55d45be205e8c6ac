package dev.starling.internal.simulator.tcp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The TCP stack of one host, which demultiplexes segments and allocates ports. Its ports are independent of UDP ports.
 */
public final class TcpStack {
    private static final int FIRST_EPHEMERAL = 32_768;
    private static final int EPHEMERAL = 28_232;
    /** The maximum number of half-open connections. As in Linux, further SYNs are dropped silently. */
    private static final int HALF_OPEN_MAX = 4096;
    /** The time for which Linux retransmits a SYN-ACK. */
    private static final long HALF_OPEN_NS = 63_000_000_000L;

    /** The key of a connection. It includes the local address because of loopback. */
    private record Key(Endpoint local, Endpoint remote) {}

    /** The callback for accepted connections. */
    public interface Listener {
        void accepted(TcpConnection connection);

        /** Returns the owner of the port and of the connections that it accepts. */
        Object owner();
    }

    /** A listening port, bound to one address or to all. */
    private record ListeningPort(@Nullable IpAddress only, Listener listener) {
        boolean at(IpAddress ip) {
            return only == null || only.equals(ip);
        }
    }

    public final TcpNode host;
    public final TcpNetwork wire;
    private final Map<Key, TcpConnection> connections = new LinkedHashMap<>(2);
    private final Map<Key, TcpConnection> halfOpen = new LinkedHashMap<>(2);
    private final Map<Integer, ListeningPort> listeners = new TreeMap<>();
    private int next;

    public TcpStack(TcpNode host, TcpNetwork wire) {
        this.host = host;
        this.wire = wire;
    }

    public int connections() {
        return connections.size();
    }

    /**
     * Starts listening.
     *
     * @param only the address to listen on, or null for all
     * @param wanted the port, or 0 for any free port
     * @return the port, or −1 if it is in use
     */
    public int listen(@Nullable IpAddress only, int wanted, Listener listener) {
        int port = wanted == 0 ? freeToListen() : isTaken(wanted) ? -1 : wanted;
        if (port > 0) {
            listeners.put(port, new ListeningPort(only, listener));
        }
        return port;
    }

    private boolean isTaken(int port) {
        return listeners.containsKey(port);
    }

    private int freeToListen() {
        for (int i = 0; i < EPHEMERAL; i++) {
            int port = FIRST_EPHEMERAL + next++ % EPHEMERAL;
            if (!isTaken(port)) {
                return port;
            }
        }
        return -1;
    }

    public void unlisten(int port) {
        listeners.remove(port);
    }

    /**
     * Starts to connect.
     *
     * @param port the local port, or 0 for any. It may be a listening port, as simultaneous open through NATs requires
     * @return the connection, or null if no local port is free for this destination
     */
    @Nullable
    public TcpConnection connect(int port, Endpoint remote, TcpConnection.DialListener opening) {
        IpAddress ip = remote.ip().isLoopback() ? remote.ip() : host.ip();
        Endpoint local = port == 0 ? freeToConnect(ip, remote) : new Endpoint(ip, port);
        if (local == null || connections.containsKey(new Key(local, remote))) {
            return null;
        }
        TcpConnection connection = new TcpConnection(this, local, remote, opening);
        connections.put(key(connection), connection);
        connection.dial();
        return connection;
    }

    private @Nullable Endpoint freeToConnect(IpAddress ip, Endpoint remote) {
        for (int i = 0; i < EPHEMERAL; i++) {
            Endpoint local = new Endpoint(ip, FIRST_EPHEMERAL + next++ % EPHEMERAL);
            // Skip the destination's own port, because a host would otherwise connect to itself where nothing is
            // listening.
            if (!local.equals(remote) && !isTaken(local.port()) && !connections.containsKey(new Key(local, remote))) {
                return local;
            }
        }
        return null;
    }

    /** Handles an arriving segment. */
    public void receive(TcpSegment segment, Endpoint from, Endpoint to) {

        TcpConnection connection = connections.get(new Key(to, from));
        if (connection != null) {
            connection.receive(segment);
        } else if (segment.kind == TcpSegment.Kind.SYN) {
            begin(segment, from, to);
        } else if (segment.kind != TcpSegment.Kind.RST) {
            wire.send(TcpSegment.resetForUnknown(this, to, from));
        }
    }

    private void begin(TcpSegment syn, Endpoint from, Endpoint to) {
        ListeningPort open = listeners.get(to.port());
        if (open == null || !open.at(to.ip())) {
            wire.send(TcpSegment.resetForUnknown(this, to, from));
            return;
        }
        if (halfOpen.size() >= HALF_OPEN_MAX && !dropsOldestHalfOpen()) {
            wire.loseInQueue(syn);
            return;
        }
        TcpConnection connection = new TcpConnection(this, to, from, null);

        Key key = key(connection);
        connections.put(key, connection);
        halfOpen.put(key, connection);
        connection.owner = open.listener().owner();
        connection.receive(syn);
    }

    private boolean dropsOldestHalfOpen() {
        TcpConnection oldest = halfOpen.values().iterator().next();
        if (wire.time().nowNs() - oldest.begunNs < HALF_OPEN_NS) {
            return false;
        }
        oldest.abort();
        return true;
    }

    /** Called when an inbound connection has completed its handshake. */
    public void established(TcpConnection connection) {
        halfOpen.remove(key(connection));
        ListeningPort open = listeners.get(connection.local.port());
        if (open == null) {
            connection.abort();
        } else {
            open.listener().accepted(connection);
        }
    }

    private static Key key(TcpConnection connection) {
        return new Key(connection.local, connection.remote);
    }

    public void remove(TcpConnection connection) {
        connections.remove(key(connection), connection);
        halfOpen.remove(key(connection), connection);
    }

    /** Closes the listeners and connections of one owner, with resets or silently. */
    public void close(Object owner, boolean sendReset) {
        listeners.values().removeIf(port -> port.listener().owner().equals(owner));
        for (TcpConnection connection : List.copyOf(connections.values())) {
            if (owner.equals(connection.owner)) {
                connection.closedByHost(sendReset);
            }
        }
    }

    /** Resets all connections at both ends, and returns their number. */
    public int resetAll() {
        List<TcpConnection> all = List.copyOf(connections.values());
        all.forEach(TcpConnection::resetBothEnds);
        return all.size();
    }

    /** Closes all listeners and drops all connections silently. */
    public void crash() {
        listeners.clear();
        for (TcpConnection connection : List.copyOf(connections.values())) {
            connection.closedByHost(false);
        }
    }
}
