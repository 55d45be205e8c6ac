package dev.starling.internal.host.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.MemoryLimits;
import dev.starling.internal.host.transport.ConnectionAcceptor;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.quic.HandshakeLimits;
import dev.starling.internal.quic.Qlog;
import dev.starling.internal.quic.QuicConnection;
import dev.starling.internal.quic.QuicCounter;
import dev.starling.internal.quic.QuicEndpoint;
import dev.starling.peer.protocol.LinkLoop;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drives a {@link QuicEndpoint} on one UDP port. Confined to the transport's loop. */
final class QuicSocket implements QuicEndpoint.Driver, UdpPort.Receiver {
    /** The polls before the loop reads its sockets again. A send usually needs a second one, which tells the host. */
    private static final int CONSECUTIVE_POLLS_MAX = 3;

    /** The user of a connection: its dial, and later the host. */
    interface Owner {
        void changed();

        /** Notifies the host for the last time, and calls {@link #forget}. */
        void end(String code, String reason);
    }

    final QuicTransport transport;
    final UdpPort port;

    private final LoopEnv<Void> env;
    private final LinkLoop.Timer timer;
    private final Map<QuicConnection, Owner> owners = new LinkedHashMap<>();
    private @Nullable QuicEndpoint endpoint;
    private @Nullable ConnectionAcceptor acceptor;

    /** Whether a poll is running or certain to follow. */
    private boolean pollPending;

    private boolean inBurst;
    private boolean retiring;
    private volatile boolean closed;

    QuicSocket(QuicTransport transport, QuicAddress local, @Nullable ConnectionAcceptor acceptor) {
        this.transport = transport;
        this.acceptor = acceptor;
        env = new LoopEnv<>(transport.loop, none -> {});
        timer = transport.loop.timer(this::poll);
        port = transport.environment.bind(local, this);
        if (port.hasCappedBuffers()) {
            transport.counters.buffersCapped.incrementAndGet();
        }
    }

    /** Creates the endpoint on first use, so that an unused listener costs little. */
    private QuicEndpoint endpoint() {
        if (endpoint == null) {
            endpoint = new QuicEndpoint(
                    transport.config,
                    transport.budget,
                    transport.credentials.resetKey(port.local()),
                    this,
                    env.random());
            endpoint.listen(acceptor == null ? null : transport.credentials.server());
        }
        return endpoint;
    }

    @Override
    public boolean isListening() {
        return acceptor != null;
    }

    boolean isRetiring() {
        return retiring;
    }

    /** May be called from any thread. */
    boolean isClosed() {
        return closed;
    }

    void dial(Endpoint to, HandshakeSetup setup, Attempt attempt, ConnectionAcceptor connected) {
        QuicConnection connection = endpoint().connect(to, setup, env.refreshTime());
        owners.put(connection, new Dial(this, connection, attempt, connected));
        attempt.onCancel(() -> connection.close(0));
    }

    void establish(QuicConnection connection, ConnectionAcceptor user, String counter) {
        transport.counters.increment(counter);
        QuicTransportConnection established = new QuicTransportConnection(this, connection);
        owners.put(connection, established);
        established.begin(user);
    }

    void forget(QuicConnection connection) {
        owners.remove(connection);
    }

    private void poll() {
        if (closed) {
            return;
        }
        QuicEndpoint machine = endpoint();
        pollPending = true;
        try {
            for (int i = 0;
                    i < CONSECUTIVE_POLLS_MAX
                            && machine.deadlineNs() <= env.refreshTime().nowNs();
                    i++) {
                machine.poll(env);
            }
        } finally {
            pollPending = false;
            timer.at(machine.deadlineNs());
        }
        closeIfUnused();
    }

    // ---- the port

    @Override
    public void received(Endpoint from, @Nullable IpAddress to, byte[] datagram, int length) {
        inBurst = true;
        transport.counters.bytesIn.addAndGet(length);
        // A datagram may arrive after its burst has begun. The burst's time would make the RTT, and so the window, too
        // small.
        endpoint().receive(from, to, datagram, 0, length, env.refreshTime());
    }

    @Override
    public void burstEnded() {
        if (inBurst) {
            inBurst = false;
            poll();
        }
    }

    @Override
    public void sendFailed() {
        transport.counters.sendsFailed.incrementAndGet();
    }

    @Override
    public void failed() {
        close(Closures.FAILED, "the system has closed the UDP socket");
    }

    // ---- the endpoint

    @Override
    public void woken() {
        if (!pollPending && !inBurst) {
            pollPending = true;
            transport.loop.execute(this::poll);
        }
    }

    @Override
    public boolean forbidsFragmentation() {
        return port.forbidsFragmentation();
    }

    @Override
    public void send(Endpoint to, byte[] batch, int length, int segmentBytes) {
        send(null, to, batch, length, segmentBytes);
    }

    @Override
    public void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
        transport.counters.bytesOut.addAndGet(length);
        port.send(from, to, batch, length, segmentBytes);
    }

    @Override
    public @Nullable IpAddress sourceFor(Endpoint to) {
        IpAddress source = port.sourceFor(to);
        return source.isWildcard() ? null : source;
    }

    @Override
    public Qlog.@Nullable Sink qlog(Bytes originalId, boolean client) {
        return transport.environment.qlog(originalId, client);
    }

    @Override
    public @Nullable Consumer<String> keyLog() {
        return transport.environment.keyLog();
    }

    @Override
    public void changed(QuicConnection connection) {
        Owner owner = owners.get(connection);
        try {
            if (owner != null) {
                owner.changed();
            } else if (acceptor != null && connection.closure() == null) {
                establish(connection, acceptor, "links-accepted");
            }
        } catch (Error error) {
            // The endpoint closes a connection after an exception, but an error would interrupt its turn.
            throw new IllegalStateException("the owner of a connection threw " + error, error);
        } finally {
            if (!owners.containsKey(connection)) {
                connection.discard();
            }
        }
    }

    @Override
    public void count(QuicCounter counter) {
        transport.counters.increment(counter);
        if (counter == QuicCounter.EVICTIONS) {
            transport.reached.accept(MemoryLimits.of(
                    "quic-memory", "closed the QUIC connection that buffered the most", transport.budgetBytes));
        }
    }

    @Override
    public void reached(HandshakeLimits limits) {
        transport.reached.accept(new Limit(
                "quic-handshakes",
                "refused a QUIC connection",
                limits.max() + " concurrent handshakes, and " + limits.maxPerSource() + " from one IP address",
                "also listen on TCP, or raise the JVM's heap size (-Xmx) to 768 MiB"));
    }

    @Override
    public void threw(RuntimeException bug) {
        transport.environment.failed("a QUIC connection or its handler threw; the connection is closed", bug);
    }

    // ---- closing

    /** Refuses further clients, and closes the port after its last connection. */
    void retire() {
        retiring = true;
        acceptor = null;
        if (endpoint != null) {
            endpoint.listen(null);
        }
        closeIfUnused();
    }

    /** A closed port responds to nothing, so it need not wait for the closing periods (RFC 9000 §10.2). */
    private void closeIfUnused() {
        if (retiring && owners.isEmpty() && !pollPending) {
            close(CloseCode.CLOSED.code, "the socket is closed");
        }
    }

    void close(String code, String reason) {
        if (closed) {
            return;
        }
        closed = true;
        acceptor = null;
        timer.at(Env.NEVER);
        transport.forget(this);
        try {
            List.copyOf(owners.values()).forEach(owner -> owner.end(code, reason));
            if (endpoint != null) {
                endpoint.close(env.refreshTime());
            }
        } finally {
            port.close();
        }
    }
}
