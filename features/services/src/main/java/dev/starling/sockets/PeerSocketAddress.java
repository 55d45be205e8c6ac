package dev.starling.sockets;

import dev.starling.encoding.PeerId;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The address of one end of a socket over a stream. Its host name is the peer id. Its IP address and port are
 * placeholders for libraries that need them.
 *
 * <p>The IP address is in the discard-only prefix {@code 100::/64} (RFC 6666) and is derived from the peer id. A server
 * therefore never mistakes a remote peer for a local client. The IP address is too short to identify a peer securely,
 * so base access decisions on {@link #peerId()}. Instances are immutable and thread-safe.
 */
public final class PeerSocketAddress extends InetSocketAddress {
    private static final long serialVersionUID = 1L;
    private static final int SUFFIX_BYTES = 8;

    /**
     * Creates the address of a peer, without a name lookup.
     *
     * @throws IllegalArgumentException if the port is not between 0 and 65535
     */
    public PeerSocketAddress(PeerId peer, int port) {
        super(placeholder(peer), port);
    }

    private static InetAddress placeholder(PeerId peer) {
        byte[] id = peer.bytes().toArray();
        byte[] ip = new byte[16];
        ip[0] = 1;
        for (int i = 0; i < id.length; i++) {
            int at = ip.length - SUFFIX_BYTES + i % SUFFIX_BYTES;
            ip[at] = (byte) (ip[at] ^ id[i]);
        }
        try {
            return InetAddress.getByAddress(peer.toString(), ip);
        } catch (UnknownHostException e) {
            throw new AssertionError("an address of 16 bytes is valid", e);
        }
    }

    /**
     * Returns the peer id in an address that a library reports, such as {@link java.net.Socket#getRemoteSocketAddress}
     * or gRPC's {@code TRANSPORT_ATTR_REMOTE_ADDR}. The result is empty for null and for the address of a TCP socket.
     */
    public static Optional<PeerId> peerIdOf(@Nullable SocketAddress address) {
        return address instanceof PeerSocketAddress peer ? Optional.of(peer.peerId()) : Optional.empty();
    }

    /** Returns the peer id. For the remote end of a socket, the connection's handshake has authenticated it. */
    public PeerId peerId() {
        return PeerId.parse(getHostString());
    }
}
