package dev.starling.sockets;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Peer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Objects;
import java.util.function.Predicate;
import javax.net.ServerSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * Creates server sockets that accept the streams of one protocol. The address and port that a library asks for have no
 * effect. Only one server socket can be bound to a protocol at a time; another one fails with
 * {@link java.net.BindException}.
 *
 * <p>{@code accept} blocks until an allowed peer opens a stream. It never fails because of a remote peer: streams of
 * other peers, and streams beyond the backlog (128 by default), are reset and counted. Closing the server socket or the
 * local peer ends {@code accept} with {@link java.net.SocketException}. Accepted sockets outlive their server socket.
 * {@link PeerSocketAddress#peerIdOf} returns the peer id of a caller.
 *
 * <p>Instances are immutable and thread-safe, and their methods do not block.
 */
public final class PeerServerSocketFactory extends ServerSocketFactory {
    private final Peer peer;
    private final String protocol;
    private final Predicate<? super PeerId> allowed;

    private PeerServerSocketFactory(Peer peer, String protocol, Predicate<? super PeerId> allowed) {
        this.peer = Objects.requireNonNull(peer, "peer");
        this.protocol = Objects.requireNonNull(protocol, "protocol");
        this.allowed = Objects.requireNonNull(allowed, "allowed");
    }

    /**
     * Returns a factory for a protocol of the local peer.
     *
     * @param protocol a protocol id such as {@code /x/grpc}
     * @param allowed decides for each stream whether the caller may connect. It must be thread-safe. Pass
     *     {@code friends::contains} for a set of peers, or {@code caller -> true} for all peers
     */
    public static PeerServerSocketFactory of(Peer peer, String protocol, Predicate<? super PeerId> allowed) {
        return new PeerServerSocketFactory(peer, protocol, allowed);
    }

    @Override
    public ServerSocket createServerSocket() throws IOException {
        return new StreamServerSocket(peer, protocol, allowed);
    }

    @Override
    public ServerSocket createServerSocket(int port) throws IOException {
        return createServerSocket(port, 0);
    }

    @Override
    public ServerSocket createServerSocket(int port, int backlog) throws IOException {
        ServerSocket socket = createServerSocket();
        socket.bind(new PeerSocketAddress(peer.peerId(), port), backlog);
        return socket;
    }

    @Override
    public ServerSocket createServerSocket(int port, int backlog, @Nullable InetAddress address) throws IOException {
        return createServerSocket(port, backlog);
    }
}
