package dev.starling.sockets;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.Times;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.services.Signal;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketOption;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A server socket that accepts the streams of one protocol. The inherited implementation is never opened. Thread-safe. */
final class StreamServerSocket extends ServerSocket {
    /** All clients of a restarted server may connect at once, and unlike TCP a refused stream is not repeated. */
    private static final int DEFAULT_BACKLOG = 2048;

    private static final int PORT_MAX = 65535;

    private final Peer peer;
    private final ProtocolHost host;
    private final String protocol;
    private final Predicate<? super PeerId> allowed;
    private final SocketSettings settings = new SocketSettings();
    private final Signal acceptable;
    private final Object lock = new Object();

    private final Deque<StreamSocket> queue = new ArrayDeque<>();
    private final List<Subscription> registrations = new ArrayList<>();
    private int backlog;
    /** Each accepted socket gets the next remote port, because servers tell their clients apart by address. */
    private int lastRemotePort;

    private volatile @Nullable PeerSocketAddress local;
    private volatile boolean closed;

    StreamServerSocket(Peer peer, String protocol, Predicate<? super PeerId> allowed) throws IOException {
        this.peer = peer;
        this.protocol = protocol;
        this.allowed = allowed;
        try {
            host = ProtocolHost.of(peer);
        } catch (PeerException e) {
            throw SocketExceptions.of(e);
        }
        acceptable = new Signal(host);
    }

    @Override
    public void bind(@Nullable SocketAddress address) throws IOException {
        bind(address, 0);
    }

    @Override
    public void bind(@Nullable SocketAddress address, int requestedBacklog) throws IOException {
        int port = address instanceof InetSocketAddress requested ? requested.getPort() : 0;
        // Libraries take port 0 to mean that the socket is not bound.
        PeerSocketAddress bound = new PeerSocketAddress(peer.peerId(), Math.max(1, port));
        synchronized (lock) {
            checkOpen();
            if (local != null) {
                throw new SocketException("Already bound");
            }
            backlog = requestedBacklog > 0 ? requestedBacklog : DEFAULT_BACKLOG;
            try {
                registrations.add(peer.handle(protocol, stream -> serve(stream, bound)));
                registrations.add(host.add(new CloseWithPeer()));
            } catch (PeerException e) {
                throw SocketExceptions.withCause(new BindException(e.getMessage()), e);
            }
            local = bound;
        }
    }

    /** The host calls {@code leave} only on protocols that have begun, and {@code end} only while its event loop runs. */
    private final class CloseWithPeer implements HostProtocol {
        @Override
        public Optional<Pending<Boolean>> leave() {
            close();
            return Optional.empty();
        }

        @Override
        public void end() {
            close();
        }
    }

    private void serve(Stream stream, PeerSocketAddress bound) throws SocketException {
        PeerId caller = stream.connection().remote();
        if (!allowed.test(caller)) {
            host.incrementCounter("socket-denied");
            stream.reset();
            return;
        }
        SocketTransport transport = new SocketTransport(host, stream);
        if (enqueue(transport, bound, caller)) {
            acceptable.signal();
            transport.receive();
        } else {
            host.incrementCounter("socket-not-accepted");
            stream.reset();
        }
    }

    private boolean enqueue(SocketTransport transport, PeerSocketAddress bound, PeerId caller) throws SocketException {
        synchronized (lock) {
            if (closed) {
                return false;
            }
            if (queue.size() >= backlog) {
                InternalHost.of(host)
                        .reached(new Limit(
                                "socket-backlog",
                                "refused a socket connection for " + protocol,
                                backlog + " connections that wait to be accepted",
                                "accept faster, or raise the backlog (ServerSocket.bind)"));
                return false;
            }
            lastRemotePort = lastRemotePort % PORT_MAX + 1;
            queue.add(new StreamSocket(peer, transport, bound, new PeerSocketAddress(caller, lastRemotePort)));
            return true;
        }
    }

    @Override
    public Socket accept() throws IOException {
        Duration timeout = settings.timeout();
        while (true) {
            synchronized (lock) {
                checkOpen();
                if (local == null) {
                    throw new SocketException("Socket is not bound yet");
                }
                if (!queue.isEmpty()) {
                    return queue.remove();
                }
            }
            try {
                if (!acceptable.await(this::isAcceptable, timeout)) {
                    throw new SocketTimeoutException("Accept timed out after " + Times.text(timeout));
                }
            } catch (PeerException e) {
                throw SocketExceptions.of(e);
            }
        }
    }

    private boolean isAcceptable() {
        synchronized (lock) {
            return closed || !queue.isEmpty();
        }
    }

    @Override
    public void close() {
        List<StreamSocket> waiting;
        List<Subscription> registered;
        synchronized (lock) {
            closed = true;
            waiting = List.copyOf(queue);
            registered = List.copyOf(registrations);
            queue.clear();
            registrations.clear();
        }
        registered.forEach(Subscription::close);
        for (StreamSocket socket : waiting) {
            host.incrementCounter("socket-not-accepted");
            socket.close(true);
        }
        acceptable.signal();
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public boolean isBound() {
        return local != null;
    }

    @Override
    public @Nullable SocketAddress getLocalSocketAddress() {
        return local;
    }

    @Override
    public @Nullable InetAddress getInetAddress() {
        PeerSocketAddress bound = local;
        return bound == null ? null : bound.getAddress();
    }

    @Override
    public int getLocalPort() {
        PeerSocketAddress bound = local;
        return bound == null ? -1 : bound.getPort();
    }

    @Override
    public String toString() {
        return "ServerSocket[" + protocol + " at " + peer.peerId() + "]";
    }

    @Override
    public void setSoTimeout(int timeoutMs) throws SocketException {
        checkOpen();
        settings.timeoutMs(timeoutMs);
    }

    @Override
    public int getSoTimeout() throws SocketException {
        checkOpen();
        return settings.timeoutMs();
    }

    @Override
    public <T> ServerSocket setOption(SocketOption<T> option, T value) throws SocketException {
        set(option, value);
        return this;
    }

    @Override
    public <T> T getOption(SocketOption<T> option) throws SocketException {
        return get(option);
    }

    @Override
    public Set<SocketOption<?>> supportedOptions() {
        return SocketSettings.supported();
    }

    @Override
    public void setReuseAddress(boolean on) throws SocketException {
        set(StandardSocketOptions.SO_REUSEADDR, on);
    }

    @Override
    public boolean getReuseAddress() throws SocketException {
        return get(StandardSocketOptions.SO_REUSEADDR);
    }

    @Override
    public void setReceiveBufferSize(int bytes) throws SocketException {
        set(StandardSocketOptions.SO_RCVBUF, bytes);
    }

    @Override
    public int getReceiveBufferSize() throws SocketException {
        return get(StandardSocketOptions.SO_RCVBUF);
    }

    private <T> void set(SocketOption<T> option, T value) throws SocketException {
        checkOpen();
        settings.set(option, value);
    }

    private <T> T get(SocketOption<T> option) throws SocketException {
        checkOpen();
        return settings.get(option);
    }

    private void checkOpen() throws SocketException {
        if (isClosed()) {
            throw SocketExceptions.closed();
        }
    }
}
