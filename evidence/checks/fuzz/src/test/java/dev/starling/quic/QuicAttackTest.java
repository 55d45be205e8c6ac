package dev.starling.quic;

import static dev.starling.quic.RawClient.frame;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.quic.Closure;
import dev.starling.internal.quic.QuicConnection;
import dev.starling.internal.quic.stream.QuicStream;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.WireWriter;
import dev.starling.net.RealWorld;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The attacks of RFC 9000 §21 and of other implementations' advisories, against a {@link CappedPeer}. After each one, while the attacker's
 * connections still exist, the peer must serve an honest client on an earlier connection and on a new one.
 */
@Tag("system")
@Timeout(180)
final class QuicAttackTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static CappedPeer server;
    private static RealWorld world;

    private RawClient attacker;
    private Peer honest;
    private Connection earlier;

    @BeforeAll
    static void start() throws IOException {
        server = new CappedPeer();
        world = RealWorld.open();
    }

    @AfterAll
    static void stop() {
        server.close();
        world.close();
    }

    @BeforeEach
    void connect() throws IOException {
        if (!server.isAlive()) {
            server = new CappedPeer();
        }
        attacker = new RawClient(server.port());
        honest = world.peer(options -> options.srp(false));
        earlier = honest.connect(server.address, TIMEOUT);
        earlier.ping(TIMEOUT);
    }

    @AfterEach
    void assertHonestClientsAreServed() throws IOException {
        try (RawClient _ = attacker;
                Peer later = world.peer(options -> options.srp(false))) {
            assertThat(server.isAlive()).as("the server is alive").isTrue();
            assertEcho(earlier);
            assertEcho(later.connect(server.address, TIMEOUT));
        } finally {
            honest.close();
        }
    }

    private static void assertEcho(Connection connection) {
        try (Stream stream = connection.open(CappedPeer.ECHO)) {
            stream.timeout(TIMEOUT);
            stream.write(new byte[50_000]);
            stream.closeWrite();
            assertThat(stream.readAll(50_000).length).isEqualTo(50_000);
        }
    }

    private void assertClosed(QuicConnection connection, TransportError error) {
        attacker.runUntil(() -> connection.closure() != null);
        assertThat(connection.closure())
                .extracting(Closure::cause, Closure::code)
                .containsExactly(Closure.Cause.REMOTE_ERROR, error.code());
    }

    private void assertFloodCloses(TransportError error, IntFunction<Bytes> frames) {
        QuicConnection connection = attacker.connect();
        attacker.flood(connection, 50_000, frames);
        assertClosed(connection, error);
    }

    /** Waits until the server has read what was sent, and counts its responses. */
    private void drain(RawClient client) {
        earlier.ping(TIMEOUT);
        AtomicInteger turns = new AtomicInteger();
        client.runUntil(() -> turns.getAndIncrement() > 0);
    }

    @Test
    void a_flood_of_initial_packets_gets_retries_and_no_amplification() {
        long retries = server.counter("quic-retries-sent");
        HostCertificates certificates = HostCertificates.make(world.newIdentity(), attacker.random);
        attacker.discarding = true;
        for (int i = 1; i <= 320; i++) {
            attacker.dial(certificates);
            if (i % 32 == 0) {
                drain(attacker);
            }
        }
        drain(attacker);
        assertThat(server.counter("quic-retries-sent") - retries).isGreaterThan(250);
        assertThat(attacker.receivedBytes).isPositive().isLessThan(attacker.sentBytes);
    }

    /** The kernel copies a broadcast to every socket of a port, and each would respond. */
    @Test
    void no_second_socket_shares_the_port_and_multiplies_a_broadcast_initial() throws IOException {
        try (DatagramChannel second = DatagramChannel.open()) {
            second.setOption(StandardSocketOptions.SO_REUSEADDR, true)
                    .setOption(StandardSocketOptions.SO_REUSEPORT, true);
            assertThatThrownBy(() -> second.bind(new InetSocketAddress("127.0.0.1", server.port())))
                    .isInstanceOf(BindException.class);
        }
    }

    @Test
    void random_datagrams_elicit_fewer_bytes_than_they_have() {
        for (int i = 1; i <= 3200; i++) {
            byte[] datagram = new byte[attacker.random.nextInt(6, 1600)];
            attacker.random.nextBytes(datagram);
            ByteBuffer.wrap(datagram).putInt(1, i % 3).put(5, (byte) (i % 22));
            attacker.send(datagram);
            if (i % 32 == 0) {
                drain(attacker);
            }
        }
        assertThat(attacker.receivedBytes).isPositive().isLessThan(attacker.sentBytes / 4);
    }

    /** Returns a connection whose last flight has not been sent. */
    private QuicConnection halfOpen() {
        QuicConnection connection = attacker.dial();
        attacker.runUntil(() -> connection.state() == QuicConnection.State.OPEN);
        connection.holdUntil(Env.NEVER);
        return connection;
    }

    @Test
    void unfinished_handshakes_buffer_few_packets() {
        long dropped = server.counter("quic-dropped-unexpected");
        for (int i = 0; i < 24; i++) {
            QuicConnection connection = halfOpen();
            attacker.send(RawClient.packet(connection, Space.HANDSHAKE, frame(FrameType.CRYPTO, 16_000, 1, 0)));
            for (int early = 0; early < 30; early++) {
                attacker.send(RawClient.packet(connection, Space.APPLICATION, Bytes.wrap(new byte[1400])));
            }
        }
        drain(attacker);
        assertThat(server.counter("quic-dropped-unexpected") - dropped).isGreaterThanOrEqualTo(24 * 20);
    }

    @ParameterizedTest
    @CsvSource({"1e, PROTOCOL_VIOLATION", "0800, PROTOCOL_VIOLATION", "21, FRAME_ENCODING_ERROR"})
    void a_premature_or_unknown_frame_ends_the_handshake(String frames, TransportError error) {
        QuicConnection connection = halfOpen();
        attacker.send(RawClient.packet(connection, Space.HANDSHAKE, Bytes.fromHex(frames)));
        assertClosed(connection, error);
    }

    @Test
    void an_ack_may_follow_the_frame_that_completes_the_handshake() {
        QuicConnection connection = halfOpen();
        WireWriter out = new WireWriter(1300);
        connection.handshake.write(Space.HANDSHAKE, out, connection.recovery.draft(Space.HANDSHAKE));
        attacker.send(RawClient.packet(
                connection,
                Space.HANDSHAKE,
                out.bytes(frame(FrameType.ACK, 0, 0, 0, 0)).toBytes()));
        attacker.runUntil(connection.handshake::isConfirmed);
        assertThat(connection.closure()).isNull();
    }

    @Test
    void a_flood_of_path_challenges_gets_few_responses() {
        QuicConnection connection = attacker.connect();
        Bytes challenge = Bytes.fromHex("1a0102030405060708");
        attacker.flood(connection, 300_000, i -> challenge);
        assertThat(attacker.receivedBytes).isLessThan(attacker.sentBytes / 4);
    }

    @Test
    void connection_ids_that_retire_each_other_end_the_connection() {
        assertFloodCloses(
                TransportError.CONNECTION_ID_LIMIT_ERROR,
                i -> Bytes.concat(
                        frame(FrameType.NEW_CONNECTION_ID, i + 9, i + 9, 8),
                        // The ID stays valid, so that the attacker receives the error.
                        lastDestination(),
                        Bytes.wrap(new byte[16])));
    }

    private Bytes lastDestination() {
        return Bytes.of(attacker.lastReceived, attacker.lastReceived[0] < 0 ? 6 : 1, 8);
    }

    @Test
    void retiring_all_connection_ids_repeatedly_does_not_stall_the_server() {
        QuicConnection connection = attacker.connect();
        Bytes frames = Bytes.fromHex("1900190119021903".repeat(100));
        attacker.send(RawClient.packet(connection, Space.APPLICATION, frames));
        drain(attacker);
    }

    @Test
    void crypto_frames_after_a_gap_end_the_connection() {
        assertFloodCloses(TransportError.CRYPTO_BUFFER_EXCEEDED, i -> frame(FrameType.CRYPTO, 1 + i, 1, 0));
    }

    @ParameterizedTest
    @ValueSource(strings = {"04ffffff", "04003000"})
    void a_flood_of_crypto_data_after_the_handshake_ends_the_connection(String header) {
        QuicConnection connection = attacker.connect();
        Bytes data = Bytes.fromHex(header);
        attacker.flood(connection, 50_000, i -> Bytes.concat(frame(FrameType.CRYPTO, 4L * i, 4), data));
        assertThat(connection.closure()).isNotNull();
        assertThat(connection.closure().code() & ~0xff).isEqualTo(TransportError.CRYPTO_ERROR);
    }

    @Test
    void stream_data_in_isolated_bytes_ends_the_connection() {
        assertFloodCloses(TransportError.INTERNAL_ERROR, i -> frame(0x0e, 0, 1 + 2L * i, 1, 0));
    }

    @Test
    void a_stream_beyond_the_limit_ends_the_connection() {
        assertFloodCloses(TransportError.STREAM_LIMIT_ERROR, i -> frame(FrameType.RESET_STREAM, 1L << 60, 0, 0));
    }

    @Test
    void an_ack_of_unsent_packets_ends_the_connection() {
        assertFloodCloses(TransportError.PROTOCOL_VIOLATION, i -> frame(FrameType.ACK, 1L << 61, 0, 0, 1L << 61));
    }

    @Test
    void an_optimistic_ack_ends_the_connection() {
        QuicConnection connection = attacker.connect();
        RawClient.open(connection, CappedPeer.SOURCE);
        attacker.runUntil(() -> connection.received(Space.APPLICATION).largest() > 200);
        attacker.flood(connection, 1, i -> frame(FrameType.ACK, 200, 0, 0, 200));
        assertClosed(connection, TransportError.PROTOCOL_VIOLATION);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"01", "3100", "1400", "1600", "1000", "1b0102030405060708", "0e00010100", "03000000003f3f3f"})
    void a_flood_of_useless_frames_is_absorbed(String hex) {
        QuicConnection connection = attacker.connect();
        Bytes useless = Bytes.fromHex(hex);
        attacker.flood(connection, 30_000, i -> useless);
        assertThat(connection.closure()).isNull();
    }

    @Test
    void packets_from_many_addresses_are_not_amplified_and_reveal_no_reset_token() throws IOException {
        QuicConnection connection = attacker.connect();
        RawClient.open(connection, CappedPeer.SOURCE);
        attacker.roundTrip(connection);
        for (int i = 0; i < 40; i++) {
            try (RawClient other = new RawClient(server.port())) {
                boolean authentic = i % 2 == 0;
                byte[] packet = RawClient.packet(connection, Space.APPLICATION, Bytes.fromHex("01".repeat(1 + 20 * i)));
                packet[packet.length - 1] ^= (byte) (authentic ? 0 : 1);
                other.discarding = true;
                other.send(packet);
                drain(other);
                assertThat(other.receivedBytes).isLessThanOrEqualTo(authentic ? 3L * packet.length : 0);
            }
        }
    }

    @Test
    void sparse_data_on_many_connections_causes_evictions() {
        long evictions = server.counter("quic-evictions");
        for (int i = 0; i < 12; i++) {
            // Each byte occupies a chunk of 8 KiB, so these connections would need 120 MiB.
            attacker.flood(attacker.connect(), 1280, n -> frame(0x0e, 4L * (n / 32), 1 + 8192L * (n % 32), 1, 0));
        }
        assertThat(server.counter("quic-evictions") - evictions).isGreaterThan(5);
    }

    @Test
    void streams_that_are_opened_and_reset_leave_nothing_behind() {
        QuicConnection connection = attacker.connect();
        AtomicInteger opened = new AtomicInteger();
        attacker.runUntil(() -> {
            for (QuicStream stream = connection.openStream(256); stream != null; stream = connection.openStream(256)) {
                stream.close(0);
                opened.incrementAndGet();
            }
            return opened.get() > 100_000 || connection.closure() != null;
        });
        assertThat(connection.closure()).isNull();
    }

    @Test
    void responses_that_are_never_read_stay_within_the_heap() {
        long evictions = server.counter("quic-evictions");
        for (int i = 0; i < 12; i++) {
            QuicConnection connection = attacker.connect();
            for (int stream = 0; stream < 250; stream++) {
                RawClient.open(connection, CappedPeer.SOURCE);
            }
            attacker.runUntil(() -> connection.unsentBytes() == 0 || connection.closure() != null);
            attacker.roundTrip(connection);
            connection.holdUntil(Env.NEVER);
        }
        Eventually.holds(Duration.ofSeconds(20), () -> server.counter("quic-evictions") > evictions);
    }

    @Test
    @Tag("slow")
    void uploads_to_stalled_readers_stay_within_the_heap() {
        for (int i = 0; i < 3; i++) {
            QuicConnection connection = attacker.connect();
            for (int stream = 0; stream < 200; stream++) {
                RawClient.open(connection, CappedPeer.STALLED).out.write(ByteBuffer.allocate(250_000));
            }
            attacker.runUntil(() -> connection.unsentBytes() == 0 || connection.closure() != null);
        }
    }
}
