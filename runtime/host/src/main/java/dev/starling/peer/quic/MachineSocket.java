package dev.starling.peer.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Hashes;
import dev.starling.identity.HostCertificates;
import dev.starling.identity.Identity;
import dev.starling.identity.ProofVerifier;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.loop.DatagramEventLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.quic.QuicConfig;
import dev.starling.quic.QuicConnection;
import dev.starling.quic.QuicCounter;
import dev.starling.quic.QuicEndpoint;
import dev.starling.secure.handshake.HandshakeSetup;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drives a {@link QuicEndpoint} on one UDP socket. Its methods run on that socket's event loop unless they state otherwise. */
final class MachineSocket implements QuicEndpoint.Driver, DatagramEventLoop.SocketHandler {
    private static final List<String> COUNTERS = Arrays.stream(QuicCounter.values())
            .map(counter -> counter.name().toLowerCase(Locale.ROOT).replace('_', '-'))
            .toList();

    final DatagramEventLoop loop;
    final Endpoint local;

    private final Identity identity;
    private final QuicConfig config;
    private final ProofVerifier verifier;
    private final Consumer<MachineSocket> onClosed;
    private final LinkLoop.Timer timer;

    /** For each connection, the callback of its dial or its link. */
    private final Map<QuicConnection, Runnable> observers = new HashMap<>();

    private @Nullable QuicEndpoint endpoint;
    private @Nullable HostCertificates certificates;
    private @Nullable LinkAcceptor acceptor;

    /** Whether the listener is closed, so that the socket lasts only as long as its connections. */
    private volatile boolean retiring;

    /** Binds the socket. May be called from any thread. */
    MachineSocket(
            ProtocolHost host,
            Endpoint address,
            QuicConfig config,
            ProofVerifier verifier,
            Consumer<MachineSocket> onClosed) {
        this.config = config;
        this.verifier = verifier;
        this.onClosed = onClosed;
        identity = host.identity();
        loop = new DatagramEventLoop(host, "QUIC", Optional.of(address));
        local = loop.firstAddress();
        timer = loop.timer(this::poll);
    }

    /** Creates the endpoint on first use, because only the event loop has a source of randomness. */
    private QuicEndpoint endpoint() {
        if (endpoint == null) {
            byte[] resetKey = Hashes.hmacSha256(
                    identity.seed().toArray(),
                    Bytes.utf8("starling quic reset key " + local).toArray());
            endpoint = new QuicEndpoint(config, Bytes.wrap(resetKey), this, loop.random());
            loop.handleFirstSocket(this);
        }
        return endpoint;
    }

    private HandshakeSetup setup(boolean client, Optional<PeerId> expected) {
        if (certificates == null) {
            certificates = HostCertificates.make(identity, loop.random());
        }
        return new HandshakeSetup(certificates, verifier, client, expected, List.of());
    }

    void listen(LinkAcceptor value) {
        acceptor = value;
        endpoint().listen(setup(false, Optional.empty()));
    }

    /** Refuses further clients, and returns whether the socket has no connections. */
    boolean stopListening() {
        retiring = true;
        acceptor = null;
        endpoint().listen(null);
        return endpoint().connectionCount() == 0;
    }

    /** May be called from any thread. */
    boolean canDial(IpAddress to) {
        IpAddress from = local.ip();
        return !retiring && from.v4() == to.v4() && (from.isWildcard() || (from.isLoopback() && to.isLoopback()));
    }

    QuicConnection connect(Endpoint to, Optional<PeerId> expected, Runnable observer) {
        QuicConnection connection = endpoint().connect(to, setup(true, expected), loop.env());
        observers.put(connection, observer);
        schedule();
        return connection;
    }

    void establish(QuicConnection connection, LinkAcceptor owner) {
        MachineLink link = new MachineLink(this, connection);
        observers.put(connection, link::changed);
        link.begin(owner);
    }

    /** Sets the timer after a use of the endpoint. Work that is due runs after the current burst of datagrams. */
    void schedule() {
        timer.at(endpoint().deadlineNs());
    }

    private void poll() {
        endpoint().poll(loop.env());
        schedule();
        if (retiring && endpoint().connectionCount() == 0) {
            close();
        }
    }

    @Override
    public void received(Endpoint from, byte[] datagram) {
        endpoint().receive(from, datagram, 0, datagram.length, loop.env());
        schedule();
    }

    @Override
    public void send(Endpoint to, byte[] batch, int length, int segmentBytes) {
        for (int at = 0; at < length; at += segmentBytes) {
            loop.send(
                    DatagramEventLoop.FIRST_SOCKET,
                    to,
                    Arrays.copyOfRange(batch, at, Math.min(length, at + segmentBytes)));
        }
    }

    @Override
    public void changed(QuicConnection connection) {
        Runnable observer = connection.state() == QuicConnection.State.CLOSED
                ? observers.remove(connection)
                : observers.get(connection);
        try {
            if (observer != null) {
                observer.run();
            } else if (acceptor != null && connection.closure() == null) {
                establish(connection, acceptor);
            } else {
                connection.close(0);
            }
        } catch (RuntimeException bug) {
            connection.close(0);
            loop.report(bug);
        }
    }

    @Override
    public void count(QuicCounter counter) {
        loop.count(COUNTERS.get(counter.ordinal()));
    }

    /** Closes the connections and the socket. May be called from any thread. */
    void close() {
        onClosed.accept(this);
        loop.execute(() -> {
            endpoint().connections().forEach(connection -> connection.close(0));
            endpoint().poll(loop.env());
        });
        loop.close();
    }
}
