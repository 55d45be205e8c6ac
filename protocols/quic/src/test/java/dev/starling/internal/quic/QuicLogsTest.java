package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The qlog and the key log of a connection. */
final class QuicLogsTest implements Qlog.Sink {
    private final Network network = new Network();
    private final List<String> records = new ArrayList<>();
    private boolean closed;

    @Override
    public void write(String record) {
        records.add(record);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        closed = true;
    }

    private long count(String event) {
        return records.stream()
                .filter(record -> record.contains("\"name\":\"" + event + "\""))
                .count();
    }

    private static void transfer(Network network) {
        Workload download = Workload.download(network.connect(), 200_000);
        network.loss = 0.05;
        network.runUntil(() -> download.completed == 1);
        network.loss = 0;
        network.client.connection.close(9);
        network.run(5 * SECOND);
    }

    @Test
    void the_qlog_has_each_packet_and_each_loss_and_changes_nothing() {
        network.server.qlog = this;
        transfer(network);
        QuicConnection.Statistics statistics = network.server.connection.statistics();
        assertThat(records.getFirst()).contains("\"qlog_version\":\"0.3\"", "\"type\":\"server\"");
        assertThat(count("transport:packet_sent")).isEqualTo(statistics.sentPackets());
        assertThat(count("recovery:packet_lost"))
                .isGreaterThanOrEqualTo(statistics.lostPackets())
                .isPositive();
        assertThat(records)
                .noneMatch(record -> record.contains("\"unknown\""))
                .anyMatch(record -> record.contains("\"connectivity:mtu_updated\",\"data\":{\"new\":1452}"))
                .anyMatch(record -> record.contains("\"frame_type\":\"stream\",\"stream_id\":1,\"offset\":0,"));
        assertThat(records.getLast()).contains("connection_closed", "\"owner\":\"remote\",\"application_code\":9");
        assertThat(closed).isTrue();

        Network unlogged = new Network();
        transfer(unlogged);
        assertThat(network.traceHash).isEqualTo(unlogged.traceHash);
    }

    @Test
    void frames_are_described_up_to_the_first_invalid_one() {
        byte[] payload = Forger.hex("02 09 00 01 01 02 03  11 04 4100  0b 04 02 6162  0000  06 00 20 ff")
                .toArray();
        assertThat(QlogFrames.describe(payload, 0, payload.length))
                .isEqualTo("[{\"frame_type\":\"ack\",\"acked_ranges\":[[1,4],[8,9]]},"
                        + "{\"frame_type\":\"max_stream_data\",\"stream_id\":4,\"maximum\":256},"
                        + "{\"frame_type\":\"stream\",\"stream_id\":4,\"offset\":0,\"length\":2,\"fin\":true},"
                        + "{\"frame_type\":\"padding\"},{\"frame_type\":\"unknown\",\"raw_frame_type\":6}]");
    }

    @Test
    void both_sides_log_the_same_four_secrets() {
        List<String> ofServer = new ArrayList<>();
        network.client.keyLog = records::add;
        network.server.keyLog = ofServer::add;
        network.connect();
        assertThat(records)
                .containsExactlyInAnyOrderElementsOf(ofServer)
                .allMatch(line -> line.matches("[A-Z_0]+ [0-9a-f]{64} [0-9a-f]{64}"))
                .map(line -> line.split(" ", -1)[0])
                .containsExactlyInAnyOrder(
                        "CLIENT_HANDSHAKE_TRAFFIC_SECRET",
                        "SERVER_HANDSHAKE_TRAFFIC_SECRET",
                        "CLIENT_TRAFFIC_SECRET_0",
                        "SERVER_TRAFFIC_SECRET_0");
    }
}
