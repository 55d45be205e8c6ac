package dev.starling.internal.sockets.quic;

import dev.starling.internal.http.netty.SocketBuffers;
import dev.starling.internal.sockets.loop.NettyTransport;
import dev.starling.internal.sockets.udp.ChannelPort;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelException;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.SegmentedDatagramPacket;
import io.netty.channel.unix.UnixChannelOption;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetSocketAddress;

/** A UDP port on Netty's epoll transport. The kernel segments and coalesces its datagrams. */
final class EpollPort extends ChannelPort {
    private static final int COALESCED_BYTES_MAX = 64 << 10;

    /** Linux's IP_PMTUDISC_PROBE, which sets the don't-fragment bit and ignores ICMP (RFC 9000 §14 and §14.2.1). */
    private static final int PMTUDISC_PROBE = 3;

    // The options of Linux's socket(7).
    private static final int SOL_SOCKET = 1;
    private static final int SO_SNDBUFFORCE = 32;
    private static final int SO_RCVBUFFORCE = 33;

    private final DatagramChannel channel;
    private final SocketEnvironment environment;
    private final boolean forbidsFragmentation;
    private final boolean cappedBuffers;
    private final SingleBufferAllocator reads =
            new SingleBufferAllocator(COALESCED_BYTES_MAX, SocketEnvironment.READS_PER_BURST);

    /** Takes over a bound channel before its first read. */
    EpollPort(DatagramChannel channel, int bufferBytes, Receiver receiver, SocketEnvironment environment) {
        super(channel.localAddress(), receiver, environment);
        this.channel = channel;
        this.environment = environment;
        channel.config()
                .setAllocator(SocketBuffers.pool())
                .setRecvByteBufAllocator(reads)
                .setWriteBufferWaterMark(new WriteBufferWaterMark(bufferBytes, bufferBytes));
        boolean receiveBuffer = enlarge(ChannelOption.SO_RCVBUF, SO_RCVBUFFORCE, bufferBytes);
        boolean sendBuffer = enlarge(ChannelOption.SO_SNDBUF, SO_SNDBUFFORCE, bufferBytes);
        cappedBuffers = !receiveBuffer || !sendBuffer;
        boolean offload = QuicSwitch.isOffloadOn();
        setIfSupported(EpollChannelOption.UDP_GRO, offload);
        forbidsFragmentation = setIfSupported(
                local().ip().v4()
                        ? new IntegerUnixChannelOption("IP_MTU_DISCOVER", 0, 10)
                        : new IntegerUnixChannelOption("IPV6_MTU_DISCOVER", 41, 23),
                PMTUDISC_PROBE);
        boolean segments = offload && EpollDatagramChannel.isSegmentedDatagramPacketSupported();
        channel.pipeline().addLast(new SendFailures(segments, receiver::sendFailed), new Events());
    }

    /** Enlarges a socket buffer, and returns whether that succeeded. Linux caps it silently, unless a privileged process forces it. */
    private boolean enlarge(ChannelOption<Integer> size, int forcingOption, int bufferBytes) {
        return setIfSupported(size, bufferBytes)
                && (channel.config().getOption(size) >= bufferBytes
                        || setIfSupported(
                                new IntegerUnixChannelOption(size + "FORCE", SOL_SOCKET, forcingOption), bufferBytes));
    }

    /** Binds a socket as {@link SocketEnvironment#bindSocket} describes. Netty also throws {@link IOException} without declaring it. */
    static ChannelPort bind(
            InetSocketAddress address,
            int bufferBytes,
            boolean shared,
            Receiver receiver,
            SocketEnvironment environment) {
        SocketProtocolFamily family =
                address.getAddress() instanceof Inet4Address ? SocketProtocolFamily.INET : SocketProtocolFamily.INET6;
        DatagramChannel channel = NettyTransport.EPOLL.restrictTo(family, new EpollDatagramChannel(family));
        // On the loop, both operations complete before they return. A failed registration closes the channel.
        EventLoop loop = environment.io();
        loop.register(channel).syncUninterruptibly();
        try {
            if (shared) {
                channel.config().setOption(UnixChannelOption.SO_REUSEPORT, true);
            }
            channel.bind(address).syncUninterruptibly();
            if (shared) {
                channel.config().setOption(UnixChannelOption.SO_REUSEPORT, false);
            }
            return new EpollPort(channel, bufferBytes, receiver, environment);
        } catch (Exception e) {
            channel.close();
            throw e;
        }
    }

    @Override
    protected void sharePort(boolean shared) {
        channel.config().setOption(UnixChannelOption.SO_REUSEPORT, shared);
    }

    private <T> boolean setIfSupported(ChannelOption<T> option, T value) {
        try {
            return channel.config().setOption(option, value);
        } catch (ChannelException | UnsupportedOperationException unsupported) {
            // Sandboxes such as gVisor lack some options. QUIC works without them.
            return false;
        }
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
    public void send(InetSocketAddress to, byte[] batch, int length, int segmentBytes) {
        if (!channel.isWritable()) {
            receiver.sendFailed();
            return;
        }
        ByteBuf content = channel.alloc().directBuffer(length).writeBytes(batch, 0, length);
        channel.writeAndFlush(
                length > segmentBytes
                        ? new SegmentedDatagramPacket(content, segmentBytes, to)
                        : new DatagramPacket(content, to));
    }

    @Override
    protected void closeSocket() {
        channel.close();
    }

    private final class Events extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            DatagramPacket packet = (DatagramPacket) message;
            int length = Math.min(datagram.length, packet.content().readableBytes());
            packet.content().readBytes(datagram, 0, length);
            packet.release();
            deliver(packet.sender(), destination, length);
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            receiver.burstEnded();
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof IOException) {
                receiver.readFailed();
            } else {
                environment.failed("error on the QUIC socket at " + local(), cause);
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            reads.release();
            onSocketClosed(environment::failed);
        }
    }
}
