package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.starling.identity.Identity;
import dev.starling.net.tcp.IoLoops;
import dev.starling.net.tcp.LinkOptions;
import dev.starling.net.tcp.SocketLinkDriver;
import dev.starling.net.udp.WorldClock;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.socket.DatagramPacket;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.channel.unix.Socket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The options of a QUIC socket, and its limit on what it sends to unvalidated addresses. */
@Tag("system")
@Timeout(30)
final class QuicSocketTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);
    private static final IntegerUnixChannelOption IP_MTU_DISCOVER =
            new IntegerUnixChannelOption("IP_MTU_DISCOVER", 0, 10);
    private static final int IP_PMTUDISC_PROBE = 3;

    private final IoLoops loops = IoLoops.open(LinkOptions.DEFAULT.loops(1), WorldClock.system(), (text, cause) -> {});
    private final SocketLinkDriver links = loops.driver();
    private final QuicTransport transport =
            QuicTransport.open(links, Identity.generate(new SplittableRandom(1)), QuicOptions.DEFAULT);

    @AfterEach
    void close() {
        transport.close();
        links.close();
        loops.close();
    }

    @Test
    void a_socket_sets_the_dont_fragment_bit_with_epoll() {
        assumeTrue(Epoll.isAvailable());
        EpollDatagramChannel channel = new EpollDatagramChannel(SocketProtocolFamily.INET);
        try {
            QuicSocket socket = new QuicSocket(transport, links.next(), channel, null);

            assertThat(socket.channel.config().getOption(IP_MTU_DISCOVER)).isEqualTo(IP_PMTUDISC_PROBE);
        } finally {
            channel.unsafe().closeForcibly();
        }
    }

    @Test
    void a_socket_is_created_although_the_kernel_refuses_its_udp_and_ip_options() {
        assumeTrue(Epoll.isAvailable());
        // A Unix domain socket refuses all UDP and IP options.
        EpollDatagramChannel channel =
                new EpollDatagramChannel(Socket.newSocketDomainDgram().intValue());
        try {
            assertThatThrownBy(() -> channel.config().setOption(IP_MTU_DISCOVER, IP_PMTUDISC_PROBE))
                    .isInstanceOf(ChannelException.class);

            assertThatNoException().isThrownBy(() -> new QuicSocket(transport, links.next(), channel, null));
        } finally {
            channel.unsafe().closeForcibly();
        }
    }

    @Test
    void handshake_packets_to_an_unvalidated_address_stop_at_three_times_the_received_bytes() throws Exception {
        try (DatagramSocket client = new DatagramSocket(ANY_PORT)) {
            assertThat(withheldOfFourResponses((InetSocketAddress) client.getLocalSocketAddress()))
                    .isEqualTo(1);
        }
    }

    @Test
    void nothing_is_sent_in_response_to_source_port_zero() throws Exception {
        assertThat(withheldOfFourResponses(ANY_PORT)).isEqualTo(4);
    }

    private long withheldOfFourResponses(InetSocketAddress from) throws InterruptedException {
        QuicSocket socket = new QuicSocket(transport, links.next(), links.datagrams(SocketProtocolFamily.INET), null);
        try {
            assertThat(socket.bind(ANY_PORT, null)).isNull();
            socket.channel
                    .pipeline()
                    .fireChannelRead(new DatagramPacket(handshakePacket(), socket.channel.localAddress(), from))
                    .fireChannelReadComplete();
            for (int i = 0; i < 4; i++) {
                socket.channel
                        .writeAndFlush(new DatagramPacket(handshakePacket(), from))
                        .sync();
            }
            return transport.counters().get("quic-sends-withheld");
        } finally {
            socket.channel.close().sync();
        }
    }

    private static ByteBuf handshakePacket() {
        return Unpooled.buffer().writeByte(0xe0).writeInt(1).writeZero(1195);
    }

    @Test
    void a_dial_from_a_socket_that_has_closed_fails_without_an_exception() throws Exception {
        QuicSocket socket = new QuicSocket(transport, links.next(), links.datagrams(SocketProtocolFamily.INET), null);
        assertThat(socket.bind(ANY_PORT, null)).isNull();
        InetSocketAddress to = socket.channel.localAddress();
        socket.channel.close().sync();
        CompletableFuture<String> failure = new CompletableFuture<>();
        QuicDialAttempt attempt = new QuicDialAttempt(
                transport,
                QuicAddress.of(to).multiaddr(),
                link -> {
                    throw new AssertionError("connected");
                },
                (code, reason) -> failure.complete(code));
        QuicTls tls = transport.loadedTls().get();

        socket.loop.io().submit(() -> socket.dial(attempt, to, tls)).sync();

        assertThat(failure.get()).isEqualTo("aborted");
    }
}
