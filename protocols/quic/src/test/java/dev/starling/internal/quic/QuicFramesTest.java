package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.stream.QuicStream;
import dev.starling.internal.quic.stream.StreamLimits;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.WireReader;
import dev.starling.internal.quic.wire.WireWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Sends authentic packets with unusual frames. The limits are 4 streams, 32 bytes for each, and 48 bytes in total. */
final class QuicFramesTest {
    private final Network network = new Network(new QuicConfig().streams(new StreamLimits(4, 32, 48, 100))).connect();

    private void toServer(String frames) {
        Forger.inject(network.client, network.server, Forger.hex(frames.replace("TOKEN", "ab".repeat(16))));
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            no frames                             | ''                           | PROTOCOL_VIOLATION
            an unknown type                       | 1f                           | FRAME_ENCODING_ERROR
            a long encoding of a type             | 4001                         | FRAME_ENCODING_ERROR
            truncated data                        | 0a 00 ffffffffffffffff       | FRAME_ENCODING_ERROR
            an ACK of an unsent packet            | 02 3f 00 00 00               | PROTOCOL_VIOLATION
            a negative first range                | 02 00 00 00 01               | FRAME_ENCODING_ERROR
            a negative later range                | 02 00 00 01 00 00 00         | FRAME_ENCODING_ERROR
            a huge number of ranges               | 02 00 00 ffffffffffffffff 00 | FRAME_ENCODING_ERROR
            data beyond the stream limit          | 0c 00 20 aa                  | FLOW_CONTROL_ERROR
            data beyond the connection limit      | 0e 00 1f 01 aa 0c 04 10 aa   | FLOW_CONTROL_ERROR
            resets beyond the connection limit    | 04 00 00 20 04 04 00 11      | FLOW_CONTROL_ERROR
            an offset beyond 2^62                 | 0c 00 ffffffffffffffff aa    | FRAME_ENCODING_ERROR
            too many streams                      | 08 10                        | STREAM_LIMIT_ERROR
            a unidirectional stream               | 08 02                        | STREAM_LIMIT_ERROR
            STREAM for an unopened stream         | 08 01                        | STREAM_STATE_ERROR
            STREAM for a send-only stream         | 08 03                        | STREAM_STATE_ERROR
            RESET_STREAM for a send-only stream   | 04 03 00 00                  | STREAM_STATE_ERROR
            a blocked send-only stream            | 15 03 00                     | STREAM_STATE_ERROR
            stopping an unopened stream           | 05 01 00                     | STREAM_STATE_ERROR
            stopping a receive-only stream        | 05 02 00                     | STREAM_STATE_ERROR
            credit for an unopened stream         | 11 01 00                     | STREAM_STATE_ERROR
            credit for a receive-only stream      | 11 02 00                     | STREAM_STATE_ERROR
            data after the FIN                    | 0b 00 00 08 00 aa            | FINAL_SIZE_ERROR
            a FIN before received data            | 0a 00 01 aa 09 00            | FINAL_SIZE_ERROR
            a reset with another final size       | 0b 00 01 aa 04 00 00 02      | FINAL_SIZE_ERROR
            MAX_STREAMS beyond 2^60               | 12 d000000000000001          | FRAME_ENCODING_ERROR
            STREAMS_BLOCKED beyond 2^60           | 17 d000000000000001          | FRAME_ENCODING_ERROR
            CRYPTO data far ahead                 | 06 80004000 01 aa            | CRYPTO_BUFFER_EXCEEDED
            NEW_TOKEN from a client               | 07 01 aa                     | PROTOCOL_VIOLATION
            HANDSHAKE_DONE from a client          | 1e                           | PROTOCOL_VIOLATION
            an empty connection ID                | 18 09 00 00 TOKEN            | FRAME_ENCODING_ERROR
            a long connection ID                  | 18 09 00 20 TOKEN TOKEN TOKEN| FRAME_ENCODING_ERROR
            a connection ID that retires itself   | 18 09 0a 01 aa TOKEN         | FRAME_ENCODING_ERROR
            too many connection IDs               | 18 09 00 01 aa TOKEN         | CONNECTION_ID_LIMIT_ERROR
            retiring an unissued connection ID    | 19 04                        | PROTOCOL_VIOLATION
            """)
    void an_invalid_frame_closes_the_connection_with_its_error(String fault, String frames, TransportError error) {
        toServer(frames);
        network.run(SECOND);
        network.client.assertClosed(Closure.Cause.REMOTE_ERROR, error.code());
        network.server.assertEmpty();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "an empty token, 07 00, 0x07",
        "KeyUpdate, 06 00 05 18000001 00, 0x10a",
        "CertificateRequest, 06 00 04 0d000000, 0x0a",
        "a ticket that limits early data, 06 00 1a 04000016 0000000000000000 00 0001aa 0008 002a0004 00000001, 0x0a"
    })
    void a_client_rejects_invalid_tokens_and_tls_messages(String fault, String frames, long code) {
        Forger.inject(network.server, network.client, Forger.hex(frames));
        network.client.assertClosed(Closure.Cause.LOCAL_ERROR, code);
    }

    @Test
    void the_spin_bit_is_ignored() {
        network.server.receive(
                network.client.address, Forger.packet(network.client.connection, 0x20, Forger.hex("30 07")));
        assertThat(network.server.connection.pollDatagram()).isEqualTo(Forger.hex("07"));
    }

    @Test
    void coalesced_packets_are_processed_singly_unless_their_id_or_version_differs() {
        QuicConnection server = network.server.connection;
        Bytes id = server.paths.active.remoteId.bytes;
        Bytes packet = Bytes.wrap(Forger.packet(server, 0, Forger.hex("30 07")));
        for (String start : List.of(
                "0208" + id.hex(), "0108" + network.client.connection.localIds.first.hex(), "0108" + id.hex())) {
            assertThat(network.client.connection.pollDatagram()).isNull();
            network.client.receive(
                    network.server.address,
                    Bytes.concat(Forger.hex("e0000000" + start + "0014" + "ff".repeat(20)), packet)
                            .toArray());
        }
        assertThat(network.client.connection.pollDatagram()).isEqualTo(Forger.hex("07"));
    }

    @Test
    void a_peer_with_a_zero_length_id_may_issue_no_other() {
        RemoteIds ids = new RemoteIds(network.server.connection, Bytes.EMPTY);
        assertThatThrownBy(() -> ids.onFrame(
                        WireReader.of(Forger.hex("01 00 01" + "aa".repeat(17)).toArray())))
                .hasFieldOrPropertyWithValue("code", 0x0aL);
    }

    @Test
    void a_reset_stream_repeats_only_its_reset() {
        QuicConnection client = network.client.connection;
        QuicStream stream = client.openStream(1);
        network.intercept();
        stream.out.write(ByteBuffer.allocate(40));
        network.run(0);
        stream.out.reset(5);
        network.run(0);
        stream.out.reset(6);
        client.recovery.restart();
        WireWriter out = new WireWriter(100);
        client.streams.write(out, client.recovery.draft(Space.APPLICATION));
        assertThat(out.toBytes()).isEqualTo(Forger.frame(FrameType.RESET_STREAM, 0, 5, 32));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_stream_whose_end_is_acknowledged_sends_nothing(boolean reset) {
        QuicConnection client = network.client.connection;
        QuicStream stream = client.openStream(1);
        List<Network.Datagram> inFlight = network.intercept();
        stream.out.write(ByteBuffer.allocate(20));
        network.run(0);
        assertThat(inFlight).isNotEmpty();
        network.restore();
        if (reset) {
            stream.out.reset(5);
        } else {
            stream.out.finish();
        }
        network.run(SECOND);
        stream.out.finish();
        stream.out.reset(6);
        Forger.inject(network.server, network.client, Forger.frame(FrameType.STOP_SENDING, 0, 7));
        client.recovery.restart();
        WireWriter out = new WireWriter(100);
        client.streams.write(out, client.recovery.draft(Space.APPLICATION));
        assertThat(out.toBytes()).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void reserved_bits_are_a_violation() {
        network.server.receive(
                network.client.address, Forger.packet(network.client.connection, 0x08, Forger.hex("01")));
        network.server.assertClosed(Closure.Cause.LOCAL_ERROR, 0x0a);
    }

    @Test
    void outdated_and_informational_frames_change_nothing() {
        Workload download = Workload.download(network, 200);
        toServer(
                "10 00 11 01 00 12 00 13 05 14 00 15 01 00 16 00 1b 0000000000000000 03 00 ffffffffffffffff 00 00 1f 1f 1f");
        Forger.inject(
                network.server,
                network.client,
                Forger.hex("07 01 aa 1e 06 00 12 0400000e 0000000000000000 00 0001aa 0000"));
        network.runUntil(() -> download.completed == 1);
        assertThat(network.server.connection.openStream(9)).isNotNull();
    }

    @Test
    void a_stream_opens_those_below_it_and_reassembles_overlapping_frames() {
        toServer("0f 04 02 02 ccdd 0e 04 01 02 bbcc 0a 04 02 aabb");
        assertThat(network.server.connection.pollStream().id()).isZero();
        QuicStream stream = network.server.connection.pollStream();
        assertThat(stream.in.read())
                .isEqualTo(ByteBuffer.wrap(Forger.hex("aabbccdd").toArray()));
        assertThat(stream.in.isFinished()).isTrue();
    }

    @Test
    void stop_sending_is_answered_with_a_reset_of_one_direction() {
        QuicStream stream = network.client.connection.openStream(1);
        stream.in.stop(5);
        network.run(100 * MS);
        assertThat(stream.in.resetCode()).isEqualTo(5);
        stream.out.write(ByteBuffer.allocate(40));
        network.run(100 * MS);
        assertThat(network.server.connection.pollStream().in.read().remaining()).isEqualTo(32);
    }

    @Test
    void retire_prior_to_replaces_the_connection_id() {
        toServer("18 09 09 01 aa TOKEN 18 09 09 01 aa TOKEN 18 08 00 01 bb TOKEN");
        WireWriter out = new WireWriter(100);
        QuicConnection server = network.server.connection;
        server.remoteIds.write(out, server.recovery.draft(Space.APPLICATION));
        assertThat(out.toBytes()).isEqualTo(Forger.hex("1901 1902 1903 1904 1908"));
        assertThat(server.paths.active.remoteId.bytes.hex()).isEqualTo("aa");
        assertThat(server.closure()).isNull();
    }

    @Test
    void a_packet_is_processed_once_and_acknowledged_once_in_time() {
        List<Network.Datagram> sent = new ArrayList<>();
        network.filter = sent::add;
        network.client.connection.sendDatagram(Forger.hex("07"));
        network.run(35 * MS);
        assertThat(sent).hasSize(2);
        network.deliver(sent.getFirst());
        network.run(5 * SECOND);
        assertThat(sent).hasSize(2);
        assertThat(network.server.connection.pollDatagram()).isEqualTo(Forger.hex("07"));
        assertThat(network.server.connection.pollDatagram()).isNull();
    }

    @Test
    void datagrams_are_limited_and_congestion_controlled_and_never_repeated() {
        QuicConnection client = network.client.connection;
        assertThat(client.sendDatagram(Bytes.wrap(new byte[client.datagramBytesMax() + 1])))
                .isFalse();
        while (client.sendDatagram(Bytes.wrap(new byte[client.datagramBytesMax()]))) {
            assertThat(client.unsentDatagrams()).isLessThanOrEqualTo(256);
        }
        List<Network.Datagram> lost = network.intercept();
        network.run(20 * MS);
        assertThat(lost).hasSizeBetween(10, 13);
        network.restore();
        network.run(5 * SECOND);
        assertThat(java.util.stream.Stream.generate(network.server.connection::pollDatagram)
                        .takeWhile(Objects::nonNull))
                .hasSize(256 - lost.size());
    }

    @Test
    void a_waiting_datagram_causes_no_bare_acknowledgment_of_packets_that_elicit_none() {
        List<Network.Datagram> sent = network.intercept();
        for (int gap = 0; gap < 10; gap++) {
            network.client.connection.recovery.takeNumber(Space.APPLICATION);
            toServer("00");
        }
        QuicConnection server = network.server.connection;
        server.sendDatagram(Bytes.wrap(new byte[server.datagramBytesMax()]));
        network.run(0);
        assertThat(server.unsentDatagrams()).isZero();
        assertThat(sent).hasSize(1);
    }

    @Test
    void datagrams_are_sent_only_within_the_limit_of_the_peer() {
        Datagrams datagrams = new Datagrams();
        assertThat(datagrams.offer(Bytes.EMPTY)).isFalse();
        datagrams.onParameters(new TransportParameters());
        assertThat(datagrams.offer(Bytes.EMPTY)).isFalse();
        datagrams.onParameters(new TransportParameters().set(TransportParameters.Numeric.MAX_DATAGRAM_FRAME_SIZE, 100));
        assertThat(datagrams.offer(Bytes.wrap(new byte[98]))).isFalse();
        assertThat(datagrams.offer(Bytes.wrap(new byte[97]))).isTrue();
        WireWriter out = new WireWriter(1200);
        datagrams.write(out, network.client.connection.recovery.draft(Space.APPLICATION));
        assertThat(out.position()).isEqualTo(100);
    }

    @Test
    void a_peer_with_the_default_limit_is_issued_two_connection_ids() {
        QuicConnection server = network.server.connection;
        int routes = server.endpoint.routes.size();
        LocalIds ids = new LocalIds(server, network.random);
        ids.onParameters(new TransportParameters());
        ids.write(new WireWriter(1200), server.recovery.draft(Space.APPLICATION), network.env());
        assertThat(server.endpoint.routes.size()).isEqualTo(routes + 2);
    }

    @Test
    void credit_is_returned_without_a_blocked_frame() {
        toServer("08 00" + "aa".repeat(32));
        QuicConnection server = network.server.connection;
        QuicStream stream = server.pollStream();
        assertThat(stream.in.read().remaining()).isEqualTo(32);
        stream.in.raiseLimit(64);
        WireWriter out = new WireWriter(100);
        server.streams.write(out, server.recovery.draft(Space.APPLICATION));
        assertThat(out.toBytes()).isEqualTo(Forger.frame(FrameType.MAX_DATA, 80, FrameType.MAX_STREAM_DATA, 0, 64));
    }
}
