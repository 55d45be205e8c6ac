package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.net.tcp.IoLoops;
import dev.starling.net.tcp.LinkOptions;
import dev.starling.net.tcp.SocketLinkDriver;
import dev.starling.net.udp.WorldClock;
import dev.starling.peer.Peer;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.socket.SocketProtocolFamily;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client obtains neither the id nor the stateless reset token of another connection (RFC 9000 §5.1 and §21.11). */
@Timeout(60)
final class ConnectionIdsTest {
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress("127.0.0.1", 0);
    private static final InetSocketAddress SENDER = new InetSocketAddress("127.0.0.1", 9);
    private static final Identity IDENTITY = Identity.generate(new SplittableRandom(99));

    @ParameterizedTest
    @CsvSource({"0, false", "7, false", "8, true", "9, false", "20, false"})
    void a_retry_token_is_valid_only_with_an_id_of_the_local_length(int idBytes, boolean valid) {
        RetryTokens tokens = new RetryTokens(new SplittableRandom(1));
        HandshakeLimiter limiter = new HandshakeLimiter(QuicOptions.DEFAULT, tokens, () -> 0);
        ByteBuf token = Unpooled.buffer();
        tokens.write(token, new byte[16], ANY_PORT, 0);
        ByteBuf id = Unpooled.wrappedBuffer(new byte[idBytes]);

        assertThat(limiter.validateToken(token, ANY_PORT, id).isValid()).isEqualTo(valid);
    }

    @Test
    @Tag("system")
    void a_client_connects_with_the_id_of_a_retry() {
        Duration soon = Duration.ofSeconds(20);
        try (QuicPeers peers = new QuicPeers()) {
            Peer server = peers.listening(QuicOptions.DEFAULT.handshakes(512, 64, 0));
            Peer client = peers.peer(QuicOptions.DEFAULT, options -> {});

            assertThat(client.connect(server.addresses(), soon).ping(soon)).isPositive();
        }
    }

    @Test
    @Tag("system")
    void the_id_that_a_server_issues_does_not_follow_from_the_id_that_the_client_chose() throws Exception {
        try (QuicPeers peers = new QuicPeers()) {
            byte[] initial = initialPacket();

            assertThat(issuedId(initial, QuicPeers.port(peers.listening(QuicOptions.DEFAULT))))
                    .isNotEqualTo(issuedId(initial, QuicPeers.port(peers.listening(QuicOptions.DEFAULT))));
        }
    }

    @Test
    @Tag("system")
    void a_packet_with_a_longer_id_is_not_attributed_to_the_connection_of_the_previous_packet() throws Exception {
        try (IoLoops loops = loops();
                SocketLinkDriver links = loops.driver();
                QuicTransport transport = QuicTransport.open(links, IDENTITY, QuicOptions.DEFAULT)) {
            QuicSocket socket =
                    new QuicSocket(transport, links.next(), links.datagrams(SocketProtocolFamily.INET), null);
            try {
                assertThat(socket.bind(ANY_PORT, null)).isNull();
                ByteBuf shortHeader = Unpooled.buffer().writeByte(0x40).writeLong(7);
                ByteBuf handshake =
                        Unpooled.buffer().writeByte(0xe0).writeInt(1).writeByte(16);

                assertThat(idAfter(socket, shortHeader.writeZero(40))).isEqualTo(7);
                assertThat(idAfter(socket, handshake.writeZero(40))).isEqualTo(PacketDemultiplexer.NO_ID);
            } finally {
                socket.channel.close().sync();
            }
        }
    }

    private static IoLoops loops() {
        return IoLoops.open(LinkOptions.DEFAULT.loops(1), WorldClock.system(), (text, cause) -> {});
    }

    private static long idAfter(QuicSocket socket, ByteBuf content) throws Exception {
        var packet = new io.netty.channel.socket.DatagramPacket(content, socket.channel.localAddress(), SENDER);
        return socket.loop
                .io()
                .submit(() -> {
                    socket.channel.pipeline().fireChannelRead(packet).fireChannelReadComplete();
                    return socket.demultiplexer.currentId();
                })
                .get();
    }

    /** Returns the first datagram of a dial. */
    private static byte[] initialPacket() throws IOException {
        try (DatagramSocket silent = new DatagramSocket(ANY_PORT);
                IoLoops loops = loops();
                SocketLinkDriver links = loops.driver();
                QuicTransport client = QuicTransport.open(links, IDENTITY, QuicOptions.DEFAULT)) {
            client.dial(
                    Multiaddr.parse("/ip4/127.0.0.1/udp/" + silent.getLocalPort() + "/quic-v1"),
                    link -> {
                        throw new AssertionError("the socket has not responded");
                    },
                    (code, reason) -> {});
            return receive(silent);
        }
    }

    private static long issuedId(byte[] initial, int port) throws IOException {
        try (DatagramSocket socket = new DatagramSocket(ANY_PORT)) {
            socket.send(new DatagramPacket(initial, initial.length, ANY_PORT.getAddress(), port));
            return PacketHeader.sourceId(Unpooled.wrappedBuffer(receive(socket)))
                    .orElseThrow();
        }
    }

    private static byte[] receive(DatagramSocket socket) throws IOException {
        DatagramPacket packet = new DatagramPacket(new byte[1500], 1500);
        socket.setSoTimeout(20_000);
        socket.receive(packet);
        return Arrays.copyOf(packet.getData(), packet.getLength());
    }
}
