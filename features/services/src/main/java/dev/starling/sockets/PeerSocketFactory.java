package dev.starling.sockets;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Objects;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates sockets that all lead to one protocol of one remote peer. The host and port that a library asks for do not
 * affect the destination, so give the library a host that needs no lookup, such as {@code 127.0.0.1}, and turn off its
 * proxy.
 *
 * <p>{@link #createSocket()} returns an unconnected socket. Its {@code connect} and the other {@code createSocket}
 * methods block until the remote peer has confirmed the protocol, for up to 30 seconds unless a timeout is given. They
 * throw {@link java.net.SocketTimeoutException} after that time, and {@link java.net.ConnectException} if the peer is
 * unreachable or does not serve the protocol. A server that does not allow this peer resets the socket afterwards.
 *
 * <p>Instances are immutable and thread-safe.
 */
public final class PeerSocketFactory extends SocketFactory {
    private final Peer peer;
    private final Multiaddr server;
    private final String protocol;

    private PeerSocketFactory(Peer peer, Multiaddr server, String protocol) {
        this.peer = Objects.requireNonNull(peer, "peer");
        this.server = Objects.requireNonNull(server, "server");
        this.protocol = Objects.requireNonNull(protocol, "protocol");
    }

    /**
     * Returns a factory for a server that is looked up as in {@link Peer#connect(PeerId, Duration)}. This method does not
     * block.
     *
     * @param peer the local peer
     * @param protocol a protocol id such as {@code /x/grpc}
     */
    public static PeerSocketFactory of(Peer peer, PeerId server, String protocol) {
        return of(peer, Multiaddr.of(server), protocol);
    }

    /**
     * Returns a factory for the server at an address. This method does not block.
     *
     * @param peer the local peer
     * @param server an address, which should end with {@code /p2p/ID} so that the server is authenticated
     * @param protocol a protocol id such as {@code /x/grpc}
     */
    public static PeerSocketFactory of(Peer peer, Multiaddr server, String protocol) {
        return new PeerSocketFactory(peer, server, protocol);
    }

    @Override
    public Socket createSocket() throws IOException {
        return new StreamSocket(peer, new StreamSocket.Destination(server, protocol));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return connected(port);
    }

    @Override
    public Socket createSocket(String host, int port, @Nullable InetAddress localHost, int localPort)
            throws IOException {
        return connected(port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return connected(port);
    }

    @Override
    public Socket createSocket(InetAddress host, int port, @Nullable InetAddress localHost, int localPort)
            throws IOException {
        return connected(port);
    }

    private Socket connected(int port) throws IOException {
        Socket socket = createSocket();
        socket.connect(InetSocketAddress.createUnresolved("peer", port));
        return socket;
    }
}
