package dev.starling.internal.sockets.udp;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.http.address.InterfaceAddresses;
import dev.starling.internal.http.address.SocketAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A UDP port on one socket. Its subclasses perform the I/O with the JDK's channels or with epoll. */
public abstract class ChannelPort implements SocketPort {
    protected final Receiver receiver;

    /** The buffer from which {@link #deliver} takes a datagram. */
    protected final byte[] datagram;

    private final ZonedAddresses addresses;
    private final InetSocketAddress bound;
    private final Endpoint local;

    /** The local address of every datagram, or null for a wildcard socket. */
    protected final @Nullable IpAddress destination;

    private @Nullable InetSocketAddress lastSender;
    private Endpoint lastFrom;
    private volatile boolean closed;

    protected ChannelPort(InetSocketAddress bound, Receiver receiver, UdpPorts ports) {
        this.bound = bound;
        this.receiver = receiver;
        datagram = ports.datagram;
        addresses = new ZonedAddresses(ports.endpoints);
        local = addresses.learn(bound);
        lastFrom = local;
        destination = local.ip().isWildcard() ? null : local.ip();
    }

    /** Sets whether another socket of this user may bind the same port. */
    protected abstract void sharePort(boolean shared) throws IOException;

    protected abstract void closeSocket();

    /** Returns whether a wildcard socket receives the datagrams for an address. */
    boolean covers(IpAddress ip) {
        return ip.v4() == local.ip().v4();
    }

    /** Makes a wildcard socket tell its receiver the local address of each datagram, where the system offers that. */
    protected void findDestinations() {}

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
    public boolean routeTo(Endpoint to, String zone) {
        InetSocketAddress remote = ZonedAddresses.resolve(to, zone);
        return addresses.learn(remote).ip().v4() == local.ip().v4()
                && (local.ip().isWildcard() || SourceRoutes.OF_THIS_MACHINE.canReach(bound.getAddress(), remote));
    }

    /** Passes the first bytes of {@link #datagram} to the receiver. */
    @SuppressWarnings("ReferenceEquality") // Consecutive datagrams share the object, and equals would ignore the zone.
    protected final void deliver(InetSocketAddress sender, @Nullable IpAddress to, int length) {
        if (sender != lastSender) {
            lastFrom = addresses.learn(sender);
            lastSender = sender;
        }
        receiver.received(lastFrom, to, datagram, length);
    }

    /** Returns the sender of the datagram that is being delivered. Unlike its endpoint, this has the zone of a link-local address. */
    public final InetSocketAddress sender() {
        return Objects.requireNonNull(lastSender);
    }

    @Override
    public final ChannelPort socketFor(@Nullable IpAddress from) {
        return this;
    }

    /** A link-local destination gets the zone in which its address was last seen. */
    @Override
    public final void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
        send(addresses.socketAddress(to), batch, length, segmentBytes);
    }

    /** Sends like {@link UdpPort#send}, to an address with its own zone. */
    public abstract void send(InetSocketAddress to, byte[] batch, int length, int segmentBytes);

    /** Handles the end of the socket. Unless {@link #close} has caused it, it is reported as a failure. */
    protected final void onSocketClosed(BiConsumer<String, Throwable> report) {
        if (!closed) {
            close();
            report.accept("the system has closed the UDP socket at " + local, new ClosedChannelException());
            receiver.failed();
        }
    }

    @Override
    public void close() {
        closed = true;
        closeSocket();
    }
}
