package dev.starling.sockets;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.services.Deadline;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** A socket over a stream: its life cycle and its addresses. Thread-safe. */
final class StreamSocket extends ConfigurableSocket {
    private static final Duration DEFAULT_CONNECT_TIMEOUT = Duration.ofSeconds(30);
    /** The connecting thread enforces the timeout, and knows why an attempt failed. This margin lets it report first. */
    private static final Duration CONNECT_MARGIN = Duration.ofSeconds(1);

    /** The peer and protocol to which a client's socket connects. */
    record Destination(Multiaddr server, String protocol) {}

    private record Connected(SocketTransport transport, PeerSocketAddress remote) {}

    private final Peer peer;
    private final @Nullable Destination destination;
    private final Object lock = new Object();

    private @Nullable Pending<Boolean> attempt;
    private volatile @Nullable PeerSocketAddress local;
    private volatile @Nullable Connected connected;
    private volatile boolean closed;

    /** Creates an unconnected socket. */
    StreamSocket(Peer peer, Destination destination) throws SocketException {
        this.peer = peer;
        this.destination = destination;
    }

    /** Creates the socket of an inbound stream. */
    StreamSocket(Peer peer, SocketTransport transport, PeerSocketAddress local, PeerSocketAddress remote)
            throws SocketException {
        this.peer = peer;
        this.destination = null;
        this.local = local;
        this.connected = new Connected(transport, remote);
    }

    @Override
    public void bind(@Nullable SocketAddress address) throws SocketException {
        synchronized (lock) {
            checkOpen();
            if (local != null) {
                throw new SocketException("Already bound");
            }
            int port = address instanceof InetSocketAddress requested ? requested.getPort() : 0;
            local = new PeerSocketAddress(peer.peerId(), Math.max(1, port));
        }
    }

    @Override
    public void connect(SocketAddress address) throws IOException {
        connect(address, 0);
    }

    @Override
    public void connect(SocketAddress address, int timeoutMs) throws IOException {
        Duration timeout =
                SocketSettings.checkTimeout(timeoutMs) == 0 ? DEFAULT_CONNECT_TIMEOUT : Duration.ofMillis(timeoutMs);
        if (!(address instanceof InetSocketAddress requested)) {
            throw new IllegalArgumentException("the address must be an InetSocketAddress, but is " + address);
        }
        try {
            connectWithin(timeout, requested.getPort());
        } catch (PeerException e) {
            checkOpen();
            close(true);
            throw SocketExceptions.ofConnect(e);
        }
    }

    /** The socket's own thread opens the stream, so that {@link #close} can end the wait. */
    private void connectWithin(Duration timeout, int port) throws SocketException {
        ProtocolHost host = ProtocolHost.of(peer);
        Destination to = destination;
        Pending<Boolean> result = host.pending();
        synchronized (lock) {
            checkOpen();
            if (to == null || attempt != null) {
                throw new SocketException("Already connected");
            }
            attempt = result;
            if (local == null) {
                bind(null);
            }
        }
        Deadline deadline = new Deadline(host, timeout);
        host.spawn("socket " + to.protocol(), () -> {
            try {
                Stream stream = deadline.openConfirmed(peer, to.server(), to.protocol());
                run(
                        new SocketTransport(host, stream),
                        new PeerSocketAddress(stream.connection().remote(), port),
                        result);
            } catch (PeerException e) {
                result.fail(e);
            }
        });
        if (result.await(timeout.plus(CONNECT_MARGIN)).isEmpty()) {
            throw new PeerException(
                    PeerException.Code.TIMEOUT, "no stream to " + to.server() + " was opened within " + deadline);
        }
    }

    private void run(SocketTransport transport, PeerSocketAddress remote, Pending<Boolean> result) {
        boolean wanted;
        synchronized (lock) {
            wanted = !closed;
            if (wanted) {
                connected = new Connected(transport, remote);
            }
        }
        if (wanted) {
            result.complete(true);
            transport.receive();
        } else {
            transport.close(true);
        }
    }

    private SocketTransport transport() throws SocketException {
        checkOpen();
        Connected current = connected;
        if (current == null) {
            throw new SocketException("Socket is not connected");
        }
        return current.transport();
    }

    @Override
    public InputStream getInputStream() throws SocketException {
        SocketTransport transport = transport();
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                return transport.read(into, offset, length, settings.timeout());
            }

            @Override
            public int available() throws SocketException {
                checkOpen();
                return transport.available();
            }

            @Override
            public void close() {
                StreamSocket.this.close();
            }
        };
    }

    @Override
    public OutputStream getOutputStream() throws SocketException {
        SocketTransport transport = transport();
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] from, int offset, int length) throws IOException {
                transport.write(from, offset, length);
            }

            @Override
            public void close() {
                StreamSocket.this.close();
            }
        };
    }

    @Override
    public void shutdownInput() throws SocketException {
        transport().shutdownInput();
    }

    @Override
    public void shutdownOutput() throws SocketException {
        transport().shutdownOutput();
    }

    @Override
    public void close() {
        close(settings.get(StandardSocketOptions.SO_LINGER) == 0);
    }

    void close(boolean reset) {
        Pending<Boolean> connecting;
        synchronized (lock) {
            if (closed) {
                return;
            }
            closed = true;
            connecting = attempt;
        }
        Connected current = connected;
        if (current != null) {
            current.transport().close(reset);
        } else if (connecting != null) {
            connecting.fail(new PeerException(PeerException.Code.CLOSED, "the socket was closed"));
        }
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    @Override
    public boolean isConnected() {
        return connected != null;
    }

    @Override
    public boolean isBound() {
        return local != null;
    }

    @Override
    public boolean isInputShutdown() {
        Connected current = connected;
        return current != null && current.transport().isInputShutdown();
    }

    @Override
    public boolean isOutputShutdown() {
        Connected current = connected;
        return current != null && current.transport().isOutputShutdown();
    }

    @Override
    public @Nullable PeerSocketAddress getRemoteSocketAddress() {
        Connected current = connected;
        return current == null ? null : current.remote();
    }

    @Override
    public @Nullable InetAddress getInetAddress() {
        PeerSocketAddress remote = getRemoteSocketAddress();
        return remote == null ? null : remote.getAddress();
    }

    @Override
    public int getPort() {
        PeerSocketAddress remote = getRemoteSocketAddress();
        return remote == null ? 0 : remote.getPort();
    }

    @Override
    public @Nullable SocketAddress getLocalSocketAddress() {
        return local;
    }

    @Override
    public InetAddress getLocalAddress() {
        return new PeerSocketAddress(peer.peerId(), 0).getAddress();
    }

    @Override
    public int getLocalPort() {
        PeerSocketAddress bound = local;
        return bound == null ? -1 : bound.getPort();
    }

    @Override
    public String toString() {
        PeerSocketAddress remote = getRemoteSocketAddress();
        return remote == null
                ? "Socket[unconnected]"
                : "Socket[peer=" + remote.peerId() + ",port=" + remote.getPort() + "]";
    }
}
