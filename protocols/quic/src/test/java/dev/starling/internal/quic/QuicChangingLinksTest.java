package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.quic.stream.StreamLimits;
import dev.starling.internal.quic.wire.TransportError;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Downloads in virtual time on links that change, or that work only in part. */
final class QuicChangingLinksTest {
    private final Network network =
            new Network(new QuicConfig().streams(new StreamLimits(1, 16 << 20, 24 << 20, 256 << 10)));
    private Workload download;
    private long offeredBytes;

    private void start(long bytesPerSecond, int rttMs) {
        network.bytesPerSecond = bytesPerSecond;
        network.delayNs = rttMs * MS / 2;
        download = Workload.download(network.connect(), Long.MAX_VALUE);
    }

    private double rate(int seconds) {
        long before = download.receivedBytes;
        network.run(seconds * SECOND);
        return (double) (download.receivedBytes - before) / seconds;
    }

    private double utilization(int seconds) {
        return rate(seconds) / network.bytesPerSecond;
    }

    private QuicConnection.Statistics sender() {
        return network.server.connection.statistics();
    }

    @ParameterizedTest
    @CsvSource({"100, 10", "40, 4", "20, 10", "10, 20"})
    void a_deep_queue_drains_after_the_link_has_slowed_down(int rttMs, int factor) {
        network.queueNs = 3 * SECOND;
        start(750_000, rttMs);
        network.run(2 * SECOND);
        network.bytesPerSecond /= factor;
        long tenPacketsNs = 15_000 * SECOND / network.bytesPerSecond;
        network.run(8 * SECOND);
        for (int second = 0; second < 25; second++) {
            assertThat(utilization(1)).isGreaterThan(0.7);
            assertThat(sender().rttNs()).isLessThan(rttMs * MS + tenPacketsNs);
        }
    }

    @ParameterizedTest
    @CsvSource({"4, 150", "20, 55", "50, 130"})
    void the_rate_returns_after_the_path_has_become_longer(int beforeMs, int afterMs) {
        start(750_000, beforeMs);
        network.run(SECOND);
        network.delayNs = afterMs * MS / 2;
        network.run(3 * SECOND);
        assertThat(utilization(3)).isGreaterThan(0.85);
    }

    @Test
    void bursts_that_are_far_apart_keep_the_link_busy() {
        network.queueNs = 500 * MS;
        network.holdNs = 200 * MS;
        start(250_000, 30);
        network.run(10 * SECOND);
        assertThat(utilization(30)).isGreaterThan(0.8);
    }

    @ParameterizedTest
    @CsvSource({"0.5, 30", "0.1, 60"})
    void packets_that_are_later_than_a_round_trip_do_not_count_as_lost(double share, int lateMs) {
        network.queueNs = 200 * MS;
        start(500_000, 20);
        network.late = share;
        network.lateNs = lateMs * MS;
        network.run(2 * SECOND);
        long lost = sender().lostPackets();
        assertThat(utilization(5)).isGreaterThan(0.85);
        assertThat(sender().lostPackets() - lost).isLessThan(20);
    }

    @ParameterizedTest
    @CsvSource({"16000, 16000, 20", "8000, 4000, 5", "32000, 64000, 2"})
    void the_sender_slows_down_to_a_policer_and_recovers_without_it(int bytesPerSecond, int burstBytes, int rttMs) {
        start(500_000, rttMs);
        TokenBucket policer = TokenBucket.perSecond(bytesPerSecond, burstBytes);
        network.filter = datagram -> {
            boolean limited = datagram.from().equals(network.server.address);
            offeredBytes += limited ? datagram.bytes().length : 0;
            return !limited || policer.take(datagram.bytes().length, network.nowNs);
        };
        network.run(5 * SECOND);
        offeredBytes = 0;
        assertThat(rate(30)).isGreaterThan(0.8 * bytesPerSecond);
        assertThat(offeredBytes / 30).isLessThan(2L * bytesPerSecond);
        network.restore();
        network.run(6 * SECOND);
        assertThat(utilization(1)).isGreaterThan(0.7);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void a_connection_works_although_batches_vanish(int batchDatagramsMax) {
        network.batchDatagramsMax = batchDatagramsMax;
        start(batchDatagramsMax * 2_500_000L, 20);
        assertThat(network.nowNs).isLessThan(1300 * MS);
        network.run(500 * MS);
        assertThat(utilization(1)).isGreaterThan(0.85);
    }

    @Test
    void a_faulty_offload_is_counted_and_used_again_once_it_works() {
        network.batchDatagramsMax = 1;
        start(250_000, 20);
        // Only a sender that is late for its pacer forms batches at this rate.
        Runnable burst = () -> {
            network.nowNs += 20 * MS;
            network.run(200 * MS);
        };
        for (int i = 0; i < 60; i++) {
            burst.run();
        }
        assertThat(network.server.counters).containsEntry(QuicCounter.OFFLOAD_FAILURES, 1);
        network.batchDatagramsMax = Integer.MAX_VALUE;
        for (int i = 0; i < 60; i++) {
            burst.run();
        }
        assertThat(network.server.connection.recovery.batchDatagramsMax(network.nowNs))
                .isGreaterThan(3);
    }

    @ParameterizedTest
    @CsvSource({"100, 40, 7", "1199, 40, 7", "1096, 300, 15"})
    void a_path_that_falls_below_1200_bytes_ends_the_connection_on_both_sides(int mtu, int rttMs, int seconds) {
        start(500_000, rttMs);
        network.run(3 * SECOND);
        network.mtu = mtu;
        assertThat(network.runUntil(() -> network.client.connection.closure() != null))
                .isBetween(5 * SECOND, seconds * SECOND);
        network.server.assertClosed(Closure.Cause.LOCAL_ERROR, TransportError.NO_VIABLE_PATH.code());
        network.client.assertClosed(Closure.Cause.REMOTE_ERROR, TransportError.NO_VIABLE_PATH.code());
    }

    @Test
    void a_lower_mtu_is_not_mistaken_for_a_policer() {
        start(1_250_000, 40);
        network.run(SECOND);
        network.mtu = 1252;
        network.run(SECOND);
        assertThat(utilization(1)).isGreaterThan(0.8);
    }

    @Test
    void one_message_that_is_too_large_for_such_a_path_also_ends_it() {
        network.connect().mtu = 900;
        network.client.connection.openStream(1).out.write(ByteBuffer.allocate(1000));
        network.run(7 * SECOND);
        network.client.assertClosed(Closure.Cause.LOCAL_ERROR, TransportError.NO_VIABLE_PATH.code());
    }

    @Test
    void heavy_loss_outages_and_a_brief_size_limit_end_no_connection() {
        start(100_000, 40);
        for (int round = 0; round < 3; round++) {
            network.loss = 0.5;
            network.run(20 * SECOND);
            network.loss = 1;
            network.run(8 * SECOND);
            network.loss = 0;
            network.runUntil(() -> utilization(1) > 0.7);
            network.mtu = 1000;
            network.run(3 * SECOND);
            network.mtu = 1500;
            network.run(SECOND);
        }
        assertThat(network.server.connection.closure()).isNull();
    }
}
