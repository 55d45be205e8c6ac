package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.quic.stream.StreamLimits;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Measures transfers in virtual time. */
final class QuicCongestionTest {
    private final Network network =
            new Network(new QuicConfig().streams(new StreamLimits(1, 16 << 20, 24 << 20, 256 << 10)));

    private double utilization(Workload download, long durationNs) {
        long before = download.receivedBytes;
        network.run(durationNs);
        return (double) (download.receivedBytes - before) * SECOND / durationNs / network.bytesPerSecond;
    }

    @Tag("large")
    @ParameterizedTest
    @CsvSource({
        "20, 80, 80, 0",
        "20, 80, 80, 0.01",
        "20, 80, 80, 0.05",
        "20, 80, 8, 0",
        "2, 1500, 500, 0",
        "1, 40, 2000, 0",
        "1000, 1, 5, 0"
    })
    void a_download_fills_the_link_without_flooding_it(int mbit, int rttMs, int queueMs, double loss) {
        network.bytesPerSecond = mbit * 125_000L;
        network.delayNs = rttMs * MS / 2;
        network.queueNs = queueMs * MS;
        Workload download = Workload.download(network.connect(), Long.MAX_VALUE);
        network.loss = loss;
        network.run(30L * rttMs * MS);
        long lostBefore = network.server.connection.statistics().lostPackets();
        long bytesBefore = download.receivedBytes;
        double utilization = utilization(download, 50L * rttMs * MS);
        QuicConnection.Statistics sender = network.server.connection.statistics();
        assertThat(utilization).isGreaterThan(0.85 - loss);
        assertThat((sender.lostPackets() - lostBefore) * 1400.0 / (download.receivedBytes - bytesBefore))
                .isLessThan(loss + 0.04);
        assertThat(sender.rttNs()).isLessThan((2L * rttMs + 60) * MS);
    }

    @Test
    void the_sender_follows_the_bandwidth_down_and_up() {
        network.bytesPerSecond = 2_000_000;
        Workload download = Workload.download(network.connect(), Long.MAX_VALUE);
        network.run(SECOND);
        network.bytesPerSecond = 200_000;
        network.run(3 * SECOND);
        long lost = network.server.connection.statistics().lostPackets();
        assertThat(utilization(download, 10 * SECOND)).isGreaterThan(0.85);
        assertThat(network.server.connection.statistics().lostPackets() - lost).isLessThan(15);
        network.bytesPerSecond = 2_000_000;
        network.run(1500 * MS);
        assertThat(utilization(download, SECOND)).isGreaterThan(0.85);
    }

    @Test
    void a_later_connection_gets_its_share() {
        network.bytesPerSecond = 500_000;
        network.delayNs = 40 * MS;
        Workload source = new Workload(network.server, id -> Long.MAX_VALUE, id -> 0);
        Workload sink = new Workload(network.client, id -> 0, id -> Long.MAX_VALUE);
        for (int i = 0; i < 2; i++) {
            source.toOpen = 1;
            network.connect().run(3 * SECOND);
        }
        assertThat(shareOfLaterConnection(sink)).isBetween(0.2, 0.8);
        // The shares converge with each ProbeRTT, which comes every 10 s.
        network.run(30 * SECOND);
        assertThat(shareOfLaterConnection(sink)).isBetween(0.4, 0.6);
    }

    private double shareOfLaterConnection(Workload sink) {
        long before = network.server.connection.sentBytes();
        assertThat(utilization(sink, 10 * SECOND)).isGreaterThan(0.85);
        return (network.server.connection.sentBytes() - before) / (10.0 * network.bytesPerSecond);
    }

    @Test
    void the_rate_returns_after_an_outage() {
        network.bytesPerSecond = 1_000_000;
        Workload download = Workload.download(network.connect(), Long.MAX_VALUE);
        network.run(SECOND);
        network.intercept();
        network.run(2 * SECOND);
        network.restore();
        network.run(3 * SECOND);
        assertThat(utilization(download, SECOND)).isGreaterThan(0.85);
    }

    @Test
    void the_mtu_is_found_and_found_again_after_a_black_hole() {
        network.bytesPerSecond = 500_000;
        Workload download = Workload.download(network.connect(), Long.MAX_VALUE);
        network.run(SECOND);
        assertThat(network.server.connection.statistics().datagramBytes()).isEqualTo(1452);
        network.mtu = 1350;
        network.run(SECOND);
        assertThat(network.server.connection.statistics().datagramBytes()).isEqualTo(1200);
        network.run(7 * SECOND);
        assertThat(network.server.connection.statistics().datagramBytes()).isBetween(1334, 1350);
        assertThat(utilization(download, SECOND)).isGreaterThan(0.85);
    }
}
