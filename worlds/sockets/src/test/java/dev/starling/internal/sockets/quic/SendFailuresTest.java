package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.buffer.ByteBufHolder;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.SegmentedDatagramPacket;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("system")
@Timeout(30)
final class SendFailuresTest {
    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has epoll and SO_NO_CHECK.")
    void after_the_kernel_has_refused_segmentation_each_segment_is_sent_alone() throws Exception {
        assumeTrue(Epoll.isAvailable() && EpollDatagramChannel.isSegmentedDatagramPacketSupported());
        EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
        try (DatagramSocket receiver = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            receiver.setSoTimeout(10_000);
            AtomicInteger failures = new AtomicInteger();
            EpollDatagramChannel channel = new EpollDatagramChannel();
            // Linux does not segment packets without checksums.
            channel.config().setOption(new IntegerUnixChannelOption("SO_NO_CHECK", 1, 11), 1);
            channel.pipeline().addLast(new SendFailures(true, failures::incrementAndGet));
            loops.register(channel).sync();
            channel.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                    .sync();

            // The refusal of large segments may be due to the MTU, so offload stays on.
            channel.writeAndFlush(segments(receiver, 1400)).await();
            assertThat(channel.writeAndFlush(segments(receiver, 1000)).await().isSuccess())
                    .isFalse();
            channel.writeAndFlush(segments(receiver, 1000)).sync();

            for (int bytes : new int[] {1000, 1000, 500}) {
                DatagramPacket packet = new DatagramPacket(new byte[4096], 4096);
                receiver.receive(packet);
                assertThat(packet.getLength()).isEqualTo(bytes);
            }
            assertThat(failures).hasValue(2);
        } finally {
            loops.shutdownGracefully(0, 1, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "Only Linux has epoll and its error numbers.")
    void eio_ends_segmentation_at_any_segment_size() {
        assumeTrue(Epoll.isAvailable());
        List<Integer> sent = new ArrayList<>();
        EmbeddedChannel channel = new EmbeddedChannel(
                new ChannelOutboundHandlerAdapter() {
                    @Override
                    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
                        if (message instanceof SegmentedDatagramPacket) {
                            promise.setFailure(new Errors.NativeIoException("sendmmsg", -5));
                        } else {
                            sent.add(((ByteBufHolder) message).content().readableBytes());
                            promise.setSuccess();
                        }
                    }
                },
                new SendFailures(true, () -> {}));
        for (int i = 0; i < 2; i++) {
            channel.writeAndFlush(new SegmentedDatagramPacket(
                    Unpooled.wrappedBuffer(new byte[2500]),
                    1400,
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 9)));
        }
        assertThat(sent).containsExactly(1400, 1100);
    }

    private static SegmentedDatagramPacket segments(DatagramSocket receiver, int bytes) {
        return new SegmentedDatagramPacket(
                Unpooled.directBuffer().writeZero(2500), bytes, (InetSocketAddress) receiver.getLocalSocketAddress());
    }
}
