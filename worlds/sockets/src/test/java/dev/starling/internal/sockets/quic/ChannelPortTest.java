package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.listen.UdpPort;
import dev.starling.internal.sockets.tcp.IoLoops;
import dev.starling.internal.sockets.tcp.LinkOptions;
import dev.starling.internal.sockets.tcp.SocketLinkDriver;
import dev.starling.internal.sockets.udp.ChannelPort;
import dev.starling.internal.sockets.udp.UdpChannels;
import dev.starling.internal.sockets.udp.WorldClock;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramChannel;
import io.netty.channel.socket.DatagramChannelConfig;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.IntegerUnixChannelOption;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Supplier;
import jdk.net.ExtendedSocketOptions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** The options of a QUIC socket, and the sends that the kernel refuses. */
@Tag("system")
@Timeout(30)
@ParameterizedClass
@ValueSource(booleans = {true, false})
final class ChannelPortTest implements UdpPort.Receiver {
    private static final int BUFFER_BYTES = SocketEnvironment.SOCKET_BUFFER_BYTES;
    private static final int IP_PMTUDISC_PROBE = 3;

    private final IoLoops loops;
    private final SocketLinkDriver links;
    private final SocketEnvironment environment;

    /** Exactly one of these two channels exists. */
    private DatagramChannel channel;

    private java.nio.channels.DatagramChannel jdkChannel;
    private final BlockingQueue<Object> events = new LinkedBlockingQueue<>();

    ChannelPortTest(boolean epoll) throws Exception {
        loops = IoLoops.open(LinkOptions.DEFAULT.loops(1).epoll(epoll), WorldClock.system(), (text, cause) -> {});
        links = loops.driver();
        environment = new SocketEnvironment(links);
        if (links.hasDualStackSockets()) {
            jdkChannel = UdpChannels.bind(new InetSocketAddress("127.0.0.1", 0), BUFFER_BYTES, false);
        } else {
            channel = new EpollDatagramChannel(SocketProtocolFamily.INET);
            links.next().io().register(channel).sync();
            channel.bind(new InetSocketAddress("127.0.0.1", 0)).sync();
        }
    }

    private void closeChannel() throws IOException {
        if (channel == null) {
            jdkChannel.close();
        } else {
            channel.close().syncUninterruptibly();
        }
    }

    @AfterEach
    void close() throws IOException {
        closeChannel();
        links.close();
        loops.close();
    }

    private ChannelPort open() {
        return environment.call(() -> {
            try {
                return channel == null
                        ? new NettyNioPort(jdkChannel, BUFFER_BYTES, this, environment)
                        : new EpollPort(channel, BUFFER_BYTES, this, environment);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }

    private void sendToItself(ChannelPort port, int bytes, int segmentBytes) {
        environment.loop().execute(() -> port.send(null, port.local(), new byte[bytes], bytes, segmentBytes));
    }

    @Test
    void the_socket_forbids_fragmentation_unless_icmp_could_then_block_it() throws IOException {
        assertThat(open().forbidsFragmentation())
                .isEqualTo(channel instanceof EpollDatagramChannel || !OS.LINUX.isCurrentOs());
        if (channel instanceof EpollDatagramChannel) {
            assertThat(channel.config().getOption(new IntegerUnixChannelOption("IP_MTU_DISCOVER", 0, 10)))
                    .isEqualTo(IP_PMTUDISC_PROBE);
        } else {
            assertThat(jdkChannel.getOption(ExtendedSocketOptions.IP_DONTFRAGMENT))
                    .isEqualTo(!OS.LINUX.isCurrentOs());
        }
    }

    @Test
    void a_socket_works_although_all_of_its_options_are_refused() throws InterruptedException {
        if (channel == null) {
            // A selector accepts only the JDK's own channels, so their options cannot be replaced.
            return;
        }
        DatagramChannelConfig config = replacing(DatagramChannelConfig.class, channel.config(), "setOption", () -> {
            throw new ChannelException("refused");
        });
        DatagramChannel refusing = replacing(DatagramChannel.class, channel, "config", () -> config);
        ChannelPort port = environment.call(() -> new EpollPort(refusing, BUFFER_BYTES, this, environment));
        assertThat(port.forbidsFragmentation()).isFalse();
        assertThat(port.hasCappedBuffers()).isTrue();
        sendToItself(port, 100, 100);
        assertThat(events.take()).isEqualTo(100);
    }

    private static <T> T replacing(Class<T> type, T real, String name, Supplier<Object> result) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) ->
                        method.getName().equals(name) ? result.get() : method.invoke(real, arguments)));
    }

    @Test
    void a_refused_send_is_reported_and_the_next_batch_arrives_as_datagrams() throws InterruptedException {
        ChannelPort port = open();
        sendToItself(port, 70_000, 70_000);
        assertThat(events.take()).isEqualTo("send failed");
        sendToItself(port, 2500, 1200);
        assertThat(List.of(events.take(), events.take(), events.take())).containsExactly(1200, 1200, 100);
    }

    @Test
    void the_option_turns_off_the_offload_and_batches_still_arrive() throws InterruptedException {
        ChannelPort port;
        System.setProperty("starling.quic.offload", "false");
        try {
            port = open();
        } finally {
            System.clearProperty("starling.quic.offload");
        }
        if (channel instanceof EpollDatagramChannel) {
            assertThat(channel.config().getOption(EpollChannelOption.UDP_GRO)).isFalse();
            // Linux refuses to segment packets without checksums, so a send with offload would fail.
            channel.config().setOption(new IntegerUnixChannelOption("SO_NO_CHECK", 1, 11), 1);
        }
        sendToItself(port, 2500, 1200);
        assertThat(List.of(events.take(), events.take(), events.take())).containsExactly(1200, 1200, 100);
    }

    @Test
    void a_socket_that_the_system_closes_is_reported() throws Exception {
        ChannelPort port = open();
        closeChannel();
        if (channel == null) {
            // A selector does not report a closed channel.
            sendToItself(port, 100, 100);
        }
        assertThat(events.take()).isEqualTo("failed");
    }

    @Override
    public void received(Endpoint from, IpAddress to, byte[] datagram, int length) {
        events.add(length);
    }

    @Override
    public void burstEnded() {}

    @Override
    public void sendFailed() {
        events.add("send failed");
    }

    @Override
    public void failed() {
        events.add("failed");
    }
}
