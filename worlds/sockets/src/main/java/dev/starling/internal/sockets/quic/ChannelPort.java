package dev.starling.internal.sockets.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.quic.QuicAddress;
import dev.starling.internal.host.quic.QuicEnvironment;
import dev.starling.internal.host.quic.UdpPort;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.http.address.SocketAddresses;
import dev.starling.internal.quic.QuicConfig;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A UDP port on one socket. Its subclasses perform the I/O with epoll or with the JDK's selector. */
abstract sealed class ChannelPort implements UdpPort permits EpollPort, NioPort {
    static final int SOCKET_BUFFER_BYTES = 4 << 20;
    static final int READS_PER_BURST = 32;

    final Receiver receiver;
    final QuicEnvironment environment;
    final ZonedAddresses addresses = new ZonedAddresses();

    /** The extra byte lets the receiver recognize a datagram that is too long. */
    final byte[] datagram = new byte[QuicConfig.RECEIVE_BYTES_MAX + 1];

    private final InetSocketAddress bound;
    private final Endpoint local;
    private final @Nullable IpAddress destination;
    private @Nullable InetSocketAddress lastSender;
    private Endpoint lastFrom;
    private boolean closed;

    ChannelPort(InetSocketAddress bound, Receiver receiver, QuicEnvironment environment) {
        this.bound = bound;
        this.receiver = receiver;
        this.environment = environment;
        local = addresses.learn(bound);
        lastFrom = local;
        destination = local.ip().isWildcard() ? null : local.ip();
    }

    /** Sets whether another socket of this user may bind the same port. */
    abstract void sharePort(boolean shared) throws IOException;

    abstract void closeSocket();

    @Override
    public Endpoint local() {
        return local;
    }

    @Override
    public List<IpAddress> addresses() {
        return local.ip().isWildcard()
                ? InterfaceAddresses.own().stream()
                        .filter(ip -> ip.v4() == local.ip().v4())
                        .toList()
                : List.of(local.ip());
    }

    @Override
    public IpAddress sourceFor(Endpoint to) {
        return local.ip().isWildcard()
                ? InterfaceAddresses.sourceFor(SocketAddresses.of(to))
                        .map(ip -> IpAddress.of(ip.getAddress()))
                        .orElse(local.ip())
                : local.ip();
    }

    @Override
    public boolean routeTo(QuicAddress to) {
        InetSocketAddress remote = ZonedAddresses.resolve(to);
        return addresses.learn(remote).ip().v4() == local.ip().v4()
                && (local.ip().isWildcard() || SourceRoutes.OF_THIS_MACHINE.canReach(bound.getAddress(), remote));
    }

    /** Passes the first bytes of {@link #datagram} to the receiver. */
    @SuppressWarnings("ReferenceEquality") // Consecutive datagrams share the object, and equals would ignore the zone.
    final void deliver(InetSocketAddress sender, int length) {
        if (sender != lastSender) {
            lastFrom = addresses.learn(sender);
            lastSender = sender;
        }
        receiver.received(lastFrom, destination, datagram, length);
    }

    final void onReadFailed(Throwable cause) {
        // Some systems report an ICMP message for an earlier send as a failed read.
        if (cause instanceof IOException) {
            receiver.sendFailed();
        } else {
            environment.failed("error on the QUIC socket at " + local, cause);
        }
    }

    final void onSocketClosed() {
        if (!closed) {
            close();
            environment.failed("the system has closed the QUIC socket at " + local, new ClosedChannelException());
            receiver.failed();
        }
    }

    @Override
    public void close() {
        closed = true;
        closeSocket();
    }
}
