package dev.starling.net.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.net.loop.EventLoops;
import dev.starling.net.socket.InterfaceAddresses;
import dev.starling.net.socket.SocketAddresses;
import dev.starling.peer.quic.QuicAddress;
import dev.starling.peer.quic.QuicEnvironment;
import dev.starling.peer.quic.UdpPort;
import dev.starling.platform.Platform;
import dev.starling.quic.QuicConfig;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.channel.unix.UnixChannelOption;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;

/** A UDP port on a Netty channel. With epoll, the kernel segments and coalesces its datagrams. */
final class ChannelPort extends ChannelInboundHandlerAdapter implements UdpPort {

    private static final int SOCKET_BUFFER_BYTES = 4 << 20;
    private static final int COALESCED_BYTES_MAX = 64 << 10;
    private static final int READS_PER_BURST = 32;

    /** Linux's IP_PMTUDISC_PROBE, which sets the don't-fragment bit and ignores ICMP (RFC 9000 §14 and §14.2.1). */
    private static final int PMTUDISC_PROBE = 3;

    // The options of Linux's socket(7).
    private static final int SOL_SOCKET = 1;
    private static final int SO_SNDBUFFORCE = 32;
    private static final int SO_RCVBUFFORCE = 33;

    private final DatagramChannel channel;
    private final Receiver receiver;
    private final QuicEnvironment environment;
    private final ZonedAddresses addresses = new ZonedAddresses();
    private final Endpoint local;
    private final @Nullable IpAddress destination;
    private final boolean forbidsFragmentation;
    private final boolean cappedBuffers;
    private final SingleBufferAllocator reads = new SingleBufferAllocator(COALESCED_BYTES_MAX, READS_PER_BURST);

    /** The extra byte lets the receiver recognize a datagram that is too long. */
    private final byte[] datagram = new byte[QuicConfig.RECEIVE_BYTES_MAX + 1];

    private boolean closed;

    /** Takes over a bound channel before its first read. */
    ChannelPort(DatagramChannel channel, Receiver receiver, QuicEnvironment environment) {
        this.channel = channel;
        this.receiver = receiver;
        this.environment = environment;
        local = addresses.learn(channel.localAddress());
        destination = local.ip().isWildcard() ? null : local.ip();
        boolean epoll = channel instanceof EpollDatagramChannel;
        channel.config()
                .setAllocator(EventLoops.buffers())
                // The NIO channel reads a whole burst before it delivers any of it, so each datagram needs a buffer.
                .setRecvByteBufAllocator(
                        epoll
                                ? reads
                                : new FixedRecvByteBufAllocator(datagram.length).maxMessagesPerRead(READS_PER_BURST))
                .setWriteBufferWaterMark(new WriteBufferWaterMark(SOCKET_BUFFER_BYTES, SOCKET_BUFFER_BYTES));
        boolean receiveBuffer = enlarge(ChannelOption.SO_RCVBUF, SO_RCVBUFFORCE);
        boolean sendBuffer = enlarge(ChannelOption.SO_SNDBUF, SO_SNDBUFFORCE);
        cappedBuffers = !receiveBuffer || !sendBuffer;
        boolean offload = epoll && QuicSwitch.isOffloadOn();
        if (epoll) {
            setIfSupported(EpollChannelOption.UDP_GRO, offload);
            forbidsFragmentation = setIfSupported(
                    local.ip().v4()
                            ? new IntegerUnixChannelOption("IP_MTU_DISCOVER", 0, 10)
                            : new IntegerUnixChannelOption("IPV6_MTU_DISCOVER", 41, 23),
                    PMTUDISC_PROBE);
        } else {
            forbidsFragmentation = !Platform.current().dontFragmentTrustsIcmp()
                    && setIfSupported(NioChannelOption.of(ExtendedSocketOptions.IP_DONTFRAGMENT), true);
        }
        boolean segments = offload && EpollDatagramChannel.isSegmentedDatagramPacketSupported();
        channel.pipeline().addLast(new SendFailures(segments, receiver::sendFailed), this);
    }

    /** Enlarges a socket buffer, and returns whether that succeeded. Linux caps it silently, unless a privileged process forces it. */
    private boolean enlarge(ChannelOption<Integer> size, int forcingOption) {
        return setIfSupported(size, SOCKET_BUFFER_BYTES)
                && (channel.config().getOption(size) >= SOCKET_BUFFER_BYTES
                        || (channel instanceof EpollDatagramChannel
                                && setIfSupported(
                                        new IntegerUnixChannelOption(size + "FORCE", SOL_SOCKET, forcingOption),
                                        SOCKET_BUFFER_BYTES)));
    }

    /** Sets whether another socket of this user may bind the same port. */
    static void sharePort(DatagramChannel channel, boolean shared) {
        ChannelOption<Boolean> reusePort = channel instanceof EpollDatagramChannel
                ? UnixChannelOption.SO_REUSEPORT
                : NioChannelOption.of(StandardSocketOptions.SO_REUSEPORT);
        if (!channel.config().setOption(reusePort, shared)) {
            channel.config().setReuseAddress(shared);
        }
    }

    private <T> boolean setIfSupported(ChannelOption<T> option, T value) {
        try {
            return channel.config().setOption(option, value);
        } catch (ChannelException | UnsupportedOperationException unsupported) {
            // Sandboxes such as gVisor lack some options, and the BSDs refuse large buffers. QUIC works without them.
            return false;
        }
    }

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
                && (local.ip().isWildcard()
                        || SourceRoutes.OF_THIS_MACHINE.canReach(
                                channel.localAddress().getAddress(), remote));
    }

    @Override
    public boolean forbidsFragmentation() {
        return forbidsFragmentation;
    }

    @Override
    public boolean hasCappedBuffers() {
        return cappedBuffers;
    }

    @Override
    public void send(@Nullable IpAddress from, Endpoint to, byte[] batch, int length, int segmentBytes) {
        if (!channel.isWritable()) {
            receiver.sendFailed();
            return;
        }
        ByteBuf content = channel.alloc().directBuffer(length).writeBytes(batch, 0, length);
        InetSocketAddress remote = addresses.socketAddress(to);
        channel.writeAndFlush(
                length > segmentBytes
                        ? new SegmentedDatagramPacket(content, segmentBytes, remote)
                        : new DatagramPacket(content, remote));
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        DatagramPacket packet = (DatagramPacket) message;
        Endpoint from = addresses.learn(packet.sender());
        int length = Math.min(datagram.length, packet.content().readableBytes());
        packet.content().readBytes(datagram, 0, length);
        packet.release();
        receiver.received(from, destination, datagram, length);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        receiver.burstEnded();
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        // Some systems report an ICMP message for an earlier send as a failed read.
        if (cause instanceof IOException) {
            receiver.sendFailed();
        } else {
            environment.failed("error on the QUIC socket at " + local, cause);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        reads.release();
        if (!closed) {
            environment.failed("the system has closed the QUIC socket at " + local, new ClosedChannelException());
            receiver.failed();
        }
    }

    @Override
    public void close() {
        closed = true;
        channel.close();
    }
}
