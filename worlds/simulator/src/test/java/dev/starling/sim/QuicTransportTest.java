package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.testing.Seeds;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Runs whole peers on QUIC in a strict world. */
final class QuicTransportTest {
    private static final String PROTOCOL = "/test/1";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Multiaddr ANY_PORT = Multiaddr.parse("/ip4/0.0.0.0/udp/0/quic-v1");

    private static final class Pair implements AutoCloseable {
        final SimulatedWorld world;
        final Peer server;
        final Peer client;
        final Listening listener;
        final Multiaddr address;
        final Connection connection;

        Pair(long seed) {
            world = SimulatedWorld.seeded(seed).latency(Duration.ofMillis(20), Duration.ofMillis(20));
            server = world.peer(options -> options.srp(false));
            client = world.nextNat(NatKind.SYM).peer(options -> options.srp(false));
            server.handle(PROTOCOL, stream -> stream.write(stream.readAll(1 << 24)));
            listener = ProtocolHost.of(server).listen(ANY_PORT);
            address = listener.addresses().getFirst();
            connection = client.connect(address, TIMEOUT);
        }

        void assertEcho(int bytes) {
            byte[] data = new byte[bytes];
            new SplittableRandom(bytes).nextBytes(data);
            try (Stream stream = connection.open(PROTOCOL)) {
                stream.timeout(TIMEOUT);
                stream.write(data);
                stream.closeWrite();
                assertThat(Arrays.mismatch(stream.readAll(bytes + 1), data)).isEqualTo(-1);
            }
        }

        @Override
        public void close() {
            world.close();
        }
    }

    @Seeds(10)
    void streams_survive_loss_and_a_new_address_and_the_run_is_repeatable(long seed) {
        assertThat(runWithFaults(seed)).isEqualTo(runWithFaults(seed));
    }

    private static String runWithFaults(long seed) {
        try (Pair pair = new Pair(seed)) {
            pair.world.loss(0.05).jitter(Duration.ofMillis(5));
            pair.assertEcho(1);
            pair.world.at(pair.world.elapsed().plusMillis(150), pair.world.host(pair.client)::changePublicAddress);
            pair.assertEcho(400_000);
            assertThat(pair.server.status().counters()).containsKey("links.quic-migrations");
            return pair.world.traceHash();
        }
    }

    @Test
    void each_request_takes_one_round_trip_also_beyond_the_first_stream_limit() {
        try (Pair pair = new Pair(1)) {
            pair.world.run(Duration.ofSeconds(1));
            Duration start = pair.world.elapsed();
            for (int i = 0; i < 300; i++) {
                pair.assertEcho(i);
            }
            assertThat(pair.world.elapsed().minus(start).toMillis() / 300).isBetween(40L, 42L);
        }
    }

    @Test
    void a_stalled_reader_blocks_only_its_stream_and_a_reset_reaches_the_other_side() {
        try (Pair pair = new Pair(1)) {
            pair.server.handle("/stalled/1", stream -> {
                pair.world.sleep(Duration.ofSeconds(8));
                stream.reset();
            });
            Stream stalled = pair.connection.open("/stalled/1");
            Pending<Boolean> writing = pair.client.supplyAsync(
                    () -> {
                        stalled.write(new byte[2 << 20]);
                        return true;
                    },
                    unused -> {});
            pair.assertEcho(300_000);
            assertThat(writing.await(Duration.ofSeconds(2))).isEmpty();
            assertThatThrownBy(() -> writing.await(TIMEOUT))
                    .isInstanceOfSatisfying(
                            PeerException.class,
                            failure -> assertThat(failure.code()).isEqualTo(PeerException.Code.RESET));
        }
    }

    @Test
    void a_graceful_close_delivers_everything_despite_loss() {
        try (Pair pair = new Pair(1)) {
            Pending<Integer> received = pair.world.pending();
            pair.server.handle("/sink/1", stream -> received.complete(stream.readAll(1 << 20).length));
            pair.world.loss(0.1);
            try (Stream stream = pair.connection.open("/sink/1")) {
                stream.write(new byte[200_000]);
            }
            pair.client.close();
            assertThat(received.await(TIMEOUT)).contains(200_000);
        }
    }

    @Test
    void a_large_datagram_travels_in_frames() {
        try (Pair pair = new Pair(1);
                PeerDatagramSocket sender = PeerDatagramSocket.bind(pair.client, "/voice/1");
                PeerDatagramSocket receiver = PeerDatagramSocket.bind(pair.server, "/voice/1")) {
            sender.connect(pair.server.peerId(), TIMEOUT);
            sender.send(pair.server.peerId(), new byte[12_000]);
            assertThat(receiver.receive(TIMEOUT).orElseThrow().payload()).hasSize(12_000);
        }
    }

    @Test
    void a_closed_listener_refuses_clients_and_frees_its_port_after_its_last_connection() {
        try (Pair pair = new Pair(1)) {
            pair.assertEcho(1);
            pair.listener.close();
            assertThatThrownBy(() -> pair.client.dialNewConnection(List.of(pair.address), TIMEOUT))
                    .hasMessageContaining("has refused the connection");
            pair.assertEcho(1);
            pair.connection.close();
            pair.world.run(Duration.ofSeconds(3));
            assertThat(pair.server.connections()).isEmpty();
            assertThat(ProtocolHost.of(pair.server).listen(pair.address).addresses())
                    .containsExactly(pair.address);
        }
    }
}
