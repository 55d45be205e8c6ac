package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What somebody gets who has proven neither his address nor his name. */
@Timeout(60)
@Tag("system")
class QuicStrangersTest {
    private static final int OTHER_VERSION = 0x1a2a3a4a;

    private final CompletableFuture<PeerId> came = new CompletableFuture<>();
    private final RealWorld world = RealWorld.open((text, cause) -> {});
    private final Peer server = world.peer(options -> options.srp(false)
            .listen("/ip4/127.0.0.1/udp/0/quic-v1")
            .onConnection(event -> {
                if (event instanceof ConnectionEvent.Opened(Connection connection)) {
                    came.complete(connection.remote());
                }
            }));

    @AfterEach
    void close() {
        world.close();
    }

    /** @param sourceId comes back in the answer */
    private DatagramPacket ofOtherVersion(int bytes, long sourceId) {
        ByteBuffer packet = ByteBuffer.allocate(bytes).put((byte) 0xc0).putInt(OTHER_VERSION);
        packet.put((byte) 8).putLong(1).put((byte) 8).putLong(sourceId);
        return new DatagramPacket(packet.array(), bytes, new InetSocketAddress("127.0.0.1", QuicPeers.port(server)));
    }

    @Test
    void only_a_beginning_of_1200_bytes_is_answered() throws IOException {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            socket.send(ofOtherVersion(1199, 1199));
            socket.send(ofOtherVersion(1200, 1200));
            DatagramPacket first = new DatagramPacket(new byte[100], 100);
            socket.receive(first);
            assertThat(ByteBuffer.wrap(first.getData()).getLong(6)).isEqualTo(1200);
        }
    }

    @Test
    void forged_beginnings_leave_most_places_of_an_address_to_who_proves_it() throws IOException {
        HandshakeLimiter door =
                new HandshakeLimiter(QuicOptions.DEFAULT, new RetryTokens(new SplittableRandom(1)), () -> 0);
        ByteBuf id = Unpooled.wrappedBuffer(new byte[8]);
        int unproven = 0;
        for (int host = 1; host < 100; host++) {
            InetAddress from = InetAddress.getByName("2a01::" + host);
            ByteBuf token = Unpooled.buffer();
            if (!door.writeToken(token, id, new InetSocketAddress(from, 4001))
                    && door.tryAdmit(IpAddress.of(from.getAddress()))) {
                unproven++;
            }
            token.release();
        }
        assertThat(unproven).isEqualTo(8);
    }

    private CompletableFuture<Connection> tryOut(Peer from, PeerId expected) {
        CompletableFuture<Connection> result = new CompletableFuture<>();
        Multiaddr there = server.addresses().getFirst().withoutPeerId().orElseThrow();
        ProtocolHost.of(from).tryOut(expected, there, Duration.ofSeconds(20), new ProtocolHost.Answer() {
            @Override
            public void connected(HostConnection connection) {
                result.complete(connection);
            }

            @Override
            public void failed(PeerException why) {
                result.completeExceptionally(why);
            }
        });
        return result;
    }

    @Test
    void who_dials_back_does_so_in_no_known_name() throws Exception {
        Peer helper = world.peer(options -> options.srp(false));
        assertThat(tryOut(helper, server.peerId()).get().remote()).isEqualTo(server.peerId());
        assertThat(came.get()).isNotEqualTo(helper.peerId());
    }

    @Test
    void an_address_at_which_another_peer_answers_is_not_reached() {
        Peer helper = world.peer(options -> options.srp(false));
        Peer neighbour = world.peer(options -> options.srp(false));
        assertThat(tryOut(helper, neighbour.peerId()))
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining("a different peer responded at that address");
    }
}
