package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.quic.crypto.PacketKeys;
import dev.starling.internal.quic.crypto.RetryPacket;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.WireReader;
import dev.starling.internal.quic.wire.WireWriter;
import dev.starling.testing.Tier;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class QuicHandshakeTest {
    private static final Bytes ID = Bytes.utf8("other id");

    private Network network = new Network();

    private byte[] interceptFirstInitial() {
        List<Network.Datagram> sent = network.intercept();
        network.dial();
        network.run(0);
        network.restore();
        return sent.getFirst().bytes();
    }

    private void requireRetry() {
        network = new Network(
                new SplittableRandom(1),
                new QuicConfig(),
                new QuicConfig().handshakes(new HandshakeLimits(0, 0, 9, 9, 2 * SECOND)));
    }

    @ParameterizedTest
    @EnumSource
    void both_sides_are_authenticated_and_discard_their_early_keys(CipherSuite suite) {
        network = new Network(new SplittableRandom(1), new QuicConfig(), new QuicConfig().suites(suite));
        QuicConnection client = network.dial();
        assertThat(network.runUntil(() -> client.remoteKey() != null)).isBetween(20 * MS, 21 * MS);
        assertThat(client.migrate()).isFalse();
        assertThat(client.keys.has(Space.INITIAL)).isFalse();
        network.run(21 * MS);
        assertThat(client.remoteKey().peerId()).isEqualTo(Node.SERVER.peerId());
        assertThat(network.server.connection.remoteKey().peerId()).isEqualTo(Node.CLIENT.peerId());
        assertThat(Space.ALL)
                .filteredOn(space -> client.keys.has(space) || network.server.connection.keys.has(space))
                .containsExactly(Space.APPLICATION);
    }

    @Test
    void the_handshake_survives_the_loss_of_any_of_its_first_datagrams() {
        for (int pattern = 0; pattern < Tier.count(32, 128); pattern++) {
            network = new Network(new QuicConfig().handshakes(new HandshakeLimits(9, 9, 9, 9, MINUTE)));
            int[] drops = {pattern << 1};
            network.filter = datagram -> ((drops[0] >>= 1) & 1) == 0;
            assertThat(network.connect().server.connection.state()).isEqualTo(QuicConnection.State.OPEN);
            assertThat(network.server.counters).doesNotContainKey(QuicCounter.DROPPED_SMALL_INITIAL);
        }
    }

    @Test
    void data_that_overtakes_the_handshake_waits_for_it() {
        QuicConnection client = network.dial();
        network.run(15 * MS);
        List<Network.Datagram> flight = network.intercept();
        network.runUntil(() -> client.remoteKey() != null);
        Forger.inject(network.client, network.server, Forger.hex("30 07"));
        QuicConnection server = network.server.endpoint.connections().getFirst();
        assertThat(server.pollDatagram()).isNull();
        flight.forEach(network::deliver);
        assertThat(server.pollDatagram()).isEqualTo(Forger.hex("07"));
    }

    @Test
    void a_server_with_another_identity_is_rejected() {
        network.client.connection = network.client.endpoint.connect(
                network.server.address, Node.setup(true, Optional.of(Node.CLIENT.peerId())), network.env());
        network.run(5 * SECOND);
        network.client.assertClosed(Closure.Cause.LOCAL_ERROR, 0x12a);
        assertThat(network.client.connection.closure().tlsCode()).contains("wrong-peer");
        assertThat(network.server.connection).isNull();
        network.server.assertEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "another ALPN protocol, 6c6962703270, 6c6962703271, 0x178",
        "no ALPN, 00100009, 0a0a0009, 0x178",
        "no transport parameters, 32700039, 32700a0a, 0x16d",
        "TLS 1.2, 0003020304, 0003020303, 0x146",
        "unknown cipher suites, 13011303, 13041305, 0x128",
        "no initial_source_connection_id, 01010f08, 01011b08, 0x08",
        "a parameter of servers, 01010f08, 01010008, 0x08",
        "a STREAM frame, ^06, 0a, 0x0a",
        "an application's close, ^06, 1d, 0x0a",
        "data after the hello, 0000000000$, 0650000100, 0x0a"
    })
    void an_invalid_client_initial_is_answered_with_its_error(
            String fault, String pattern, String replacement, long code) {
        PacketHeader header = Forger.header(interceptFirstInitial());
        Bytes frames = Forger.hex(Forger.framesOfClientInitial(header).hex().replaceFirst(pattern, replacement));
        network.server.receive(
                network.client.address, Forger.clientInitial(header.destinationId(), header.sourceId, frames, 1200));
        network.run(50 * MS);
        network.client.assertClosed(Closure.Cause.REMOTE_ERROR, code);
    }

    @ParameterizedTest
    @CsvSource({
        "08000002 0000, 0x178",
        "0800000f 000d 00100009 0007 066c6962703271, 0x178",
        "0800000f 000d 00100009 0007 066c6962703270, 0x16d"
    })
    void a_client_requires_its_protocol_and_transport_parameters(String encryptedExtensions, long code)
            throws TransportException {
        QuicConnection client = network.dial();
        network.run(MS);
        List<Network.Datagram> flight = network.intercept();
        network.run(15 * MS);
        byte[] first = flight.getFirst().bytes();
        network.client.receive(network.server.address, Arrays.copyOf(first, Forger.header(first).end));
        Bytes message = Forger.hex(encryptedExtensions);
        client.handshake.stream(Space.HANDSHAKE)
                .onFrame(WireReader.of(
                        Bytes.concat(Forger.frame(0, message.length()), message).toArray()));
        assertThatThrownBy(() -> client.handshake.advance(Space.HANDSHAKE, network.env()))
                .hasFieldOrPropertyWithValue("code", code);
    }

    @Test
    void each_connection_id_of_the_handshake_is_authenticated() throws TransportException {
        requireRetry();
        HandshakeIds ids = network.connect().client.connection.ids;
        TransportParameters parameters =
                new TransportParameters().set(TransportParameters.Opaque.INITIAL_SOURCE_CONNECTION_ID, ids.remoteId);
        ids.addServerParameters(parameters);
        for (String name : List.of("INITIAL_SOURCE", "ORIGINAL_DESTINATION", "RETRY_SOURCE")) {
            TransportParameters.Opaque parameter = TransportParameters.Opaque.valueOf(name + "_CONNECTION_ID");
            Bytes right = parameters.get(parameter);
            for (Bytes wrong : Arrays.asList(ID, null)) {
                assertThatThrownBy(() -> ids.authenticate(parameters.set(parameter, wrong), true))
                        .hasFieldOrPropertyWithValue("code", 0x08L);
            }
            ids.authenticate(parameters.set(parameter, right), true);
        }
    }

    @Test
    void a_retry_costs_one_round_trip_and_no_state() {
        requireRetry();
        QuicConnection client = network.dial();
        network.run(25 * MS);
        network.server.assertEmpty();
        assertThat(network.runUntil(() -> client.remoteKey() != null)).isBetween(15 * MS, 16 * MS);
    }

    @Test
    void a_corrupted_or_repeated_initial_after_a_retry_creates_no_second_connection() {
        requireRetry();
        QuicConnection client = network.dial();
        network.run(15 * MS);
        List<Network.Datagram> sent = network.intercept();
        network.run(10 * MS);
        network.restore();
        byte[] initial = sent.getFirst().bytes();
        byte[] corrupted = initial.clone();
        corrupted[500]++;
        network.server.receive(network.client.address, corrupted);
        network.server.assertEmpty();

        for (byte[] datagram : List.of(initial, corrupted, initial)) {
            network.server.receive(network.client.address, datagram);
        }
        network.runUntil(client.handshake::isConfirmed);
        assertThat(client.ids.isRetried()).isTrue();
        assertThat(network.server.endpoint.connectionCount()).isEqualTo(1);
    }

    @Test
    void an_expired_token_is_refused() {
        requireRetry();
        network.delayNs = 1100 * MS;
        network.dial();
        network.run(5 * SECOND);
        network.client.assertClosed(Closure.Cause.REMOTE_ERROR, 0x0b);
    }

    private boolean followsRetry(Bytes originalId, Bytes sourceId, int tokenBytes) {
        QuicConnection client = network.client.connection;
        WireWriter out = new WireWriter(1500);
        Bytes token = Bytes.wrap(new byte[tokenBytes]);
        RetryPacket.write(out, originalId, client.localIds.first, sourceId, token);
        List<Network.Datagram> sent = network.intercept();
        network.client.receive(network.server.address, out.toBytes().toArray());
        network.run(0);
        assertThat(sent)
                .allMatch(datagram -> Forger.header(datagram.bytes()).token.equals(token));
        return !sent.isEmpty();
    }

    @Test
    void a_client_follows_only_one_valid_retry() {
        Bytes original = Forger.header(interceptFirstInitial()).destinationId();
        assertThat(followsRetry(ID, ID, 8)).isFalse();
        assertThat(followsRetry(original, original, 8)).isFalse();
        assertThat(followsRetry(original, ID, 0)).isFalse();
        assertThat(followsRetry(original, ID, 1200)).isFalse();
        assertThat(followsRetry(original, ID, 1024)).isTrue();
        assertThat(followsRetry(original, ID, 8)).isFalse();
    }

    @Test
    void a_client_discards_initial_packets_with_a_token_or_a_new_source_id() {
        PacketHeader first = Forger.header(interceptFirstInitial());
        BiConsumer<Bytes, Bytes> receive = (source, token) -> network.client.receive(
                network.server.address,
                Forger.initial(
                        PacketKeys.initial(first.destinationId(), false),
                        first.sourceId,
                        source,
                        token,
                        Forger.hex("01"),
                        1200));
        receive.accept(first.sourceId, ID);
        receive.accept(ID, Bytes.EMPTY);
        receive.accept(first.sourceId, Bytes.EMPTY);
        assertThat(network.client.counters).isEqualTo(Map.of(QuicCounter.DROPPED_UNEXPECTED, 2));
        assertThat(network.client.connection.paths.active.remoteId.bytes).isEqualTo(ID);
    }

    @Test
    void only_a_full_datagram_of_another_version_gets_version_negotiation() {
        List<Network.Datagram> sent = network.intercept();
        byte[] unknown = Forger.hex("80 1a2a3a4a 01 aa 15" + "bb".repeat(21)).toArray();
        network.server.receive(network.client.address, Arrays.copyOf(unknown, 1199));
        network.server.receive(network.client.address, Arrays.copyOf(unknown, 1200));
        network.server.receive(
                network.client.address, Arrays.copyOf(sent.getFirst().bytes(), 1200));
        assertThat(sent).hasSize(1);
        assertThat(Bytes.wrap(sent.getFirst().bytes()).hex()).matches("[c-f].0000000015(bb){21}01aa00000001");
    }

    @ParameterizedTest
    @CsvSource({"00000002, false, true", "0000000200000001, false, false", "00000002, true, false"})
    void version_negotiation_ends_only_an_unanswered_attempt(String versions, boolean late, boolean ends) {
        PacketHeader first = Forger.header(interceptFirstInitial());
        network.run(late ? 2 * SECOND : 0);
        WireWriter out = new WireWriter(100);
        PacketHeader.writeLong(out, 0, 0, /* destinationId= */ first.sourceId, /* sourceId= */ first.destinationId());
        network.client.receive(
                network.server.address,
                out.bytes(Forger.hex(versions)).toBytes().toArray());
        network.run(2 * SECOND);
        assertThat(network.client.connection.state())
                .isEqualTo(ends ? QuicConnection.State.CLOSED : QuicConnection.State.OPEN);
    }

    @Test
    void a_spoofed_client_is_sent_at_most_three_times_its_bytes() {
        byte[] initial = interceptFirstInitial();
        network.client.restart();
        List<Network.Datagram> sent = network.intercept();
        network.server.receive(network.client.address, initial);
        network.run(31 * SECOND);
        assertThat(initial).hasSize(1200);
        assertThat(sent.getFirst().bytes()).hasSize(1200);
        assertThat(sent.stream().mapToInt(datagram -> datagram.bytes().length).sum())
                .isBetween(2400, 3600);
        network.server.assertEmpty();
    }

    @Test
    void a_small_or_corrupted_initial_creates_no_state() {
        byte[] corrupted = interceptFirstInitial();
        corrupted[100]++;
        network.server.receive(network.client.address, corrupted);
        network.server.receive(network.client.address, Forger.clientInitial(ID, ID, Forger.hex("01"), 1199));
        network.server.assertEmpty();
    }

    @Test
    void a_flood_of_spoofed_initials_does_not_keep_a_client_out() {
        for (int i = 0; i < 200; i++) {
            network.server.receive(
                    Endpoint.parse("203.0.113." + i / 10 + ":" + (i + 1)),
                    Forger.clientInitial(ID, ID, Forger.hex("01"), 1200));
        }
        assertThat(network.server.endpoint.connectionCount()).isEqualTo(64);
        assertThat(network.connect().client.connection.ids.isRetried()).isTrue();
        network.run(11 * SECOND);
        assertThat(network.server.endpoint.connectionCount())
                .as("the client, and the handshakes that get more time")
                .isLessThanOrEqualTo(1 + 32);
        assertThat(network.connect().client.connection.ids.isRetried()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"1, 9, 9", "9, 1, 9", "9, 9, 1"})
    void a_client_beyond_a_limit_is_refused(int handshakes, int perSource, int connections) {
        network = new Network(new QuicConfig()
                .handshakes(new HandshakeLimits(9, 9, handshakes, perSource, SECOND))
                .connectionsMax(connections));
        QuicConnection first = network.dial();
        network.dial();
        network.run(50 * MS);
        assertThat(first.state()).isEqualTo(QuicConnection.State.OPEN);
        network.client.assertClosed(Closure.Cause.REMOTE_ERROR, 0x02);
    }

    @Test
    void an_application_code_stays_out_of_the_handshake() {
        QuicConnection client = network.dial();
        network.run(MS);
        client.close(77);
        network.run(15 * MS);
        network.server.connection = network.server.endpoint.connections().getFirst();
        network.server.assertClosed(Closure.Cause.REMOTE_ERROR, 0x0c);
    }

    @ParameterizedTest
    @CsvSource({"02 00 00 00 00 1c 00 00 00, 30000", "02 00 00 00 00, 1"})
    void an_unvalidated_client_cannot_free_its_slot_early(String frames, long idleTimeoutMs) {
        byte[] initial = interceptFirstInitial();
        PacketHeader header = Forger.header(initial);
        network.client.restart();
        network.intercept();
        network.server.receive(network.client.address, initial);
        QuicConnection server = network.server.endpoint.connections().getFirst();
        server.idle.onParameters(
                new TransportParameters().set(TransportParameters.Numeric.MAX_IDLE_TIMEOUT, idleTimeoutMs));
        network.run(MS);
        network.server.receive(
                network.client.address,
                Forger.clientInitial(header.destinationId(), header.sourceId, Forger.hex(frames), 1200));
        assertThat(network.runUntil(() -> network.server.endpoint.connectionCount() == 0))
                .isBetween(3 * SECOND, 4 * SECOND);
    }

    @Test
    void the_client_hello_has_no_session_id() {
        Bytes frames = Forger.framesOfClientInitial(Forger.header(interceptFirstInitial()));
        // The headers of the frame and the message, the version and the random precede the ID's length.
        assertThat(frames.hex()).matches("0600.{4}01.{6}0303.{64}00.*");
    }
}
