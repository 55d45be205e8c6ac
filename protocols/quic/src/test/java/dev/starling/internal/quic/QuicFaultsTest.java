package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.packet.CipherSuite;
import dev.starling.internal.quic.crypto.AeadLimits;
import dev.starling.internal.quic.stream.StreamLimits;
import dev.starling.testing.Seeds;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.LongUnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** Runs both ends with random limits under random faults. Each end also checks the other, because any violation closes the connection. */
final class QuicFaultsTest {
    private static final int STREAMS = 12;

    @Seeds(200)
    void all_streams_end_intact_and_nothing_is_left_behind(RandomGenerator random) {
        Network network = run(random);
        for (Node node : List.of(network.client, network.server)) {
            assertThat(node.connection.closure()).isNull();
            assertThat(node.connection.unsentBytes()).isZero();
            assertThat(node.connection.unacknowledgedBytes()).isZero();
            assertThat(node.endpoint.budget.receivePool.usedBytes()).isZero();
        }
        network.client.connection.close(3);
        network.run(11 * MINUTE);
        network.server.assertClosed(Closure.Cause.REMOTE_APPLICATION, 3);
        network.client.assertEmpty();
        network.server.assertEmpty();
    }

    @Test
    void equal_seeds_give_equal_packets() {
        assertThat(run(new SplittableRandom(1)).traceHash).isEqualTo(run(new SplittableRandom(1)).traceHash);
    }

    private static Network run(RandomGenerator random) {
        Network network = new Network(random, config(random), config(random));
        long salt = random.nextLong();
        LongUnaryOperator up = id -> size(new SplittableRandom(salt + id));
        LongUnaryOperator down = id -> size(new SplittableRandom(~salt + id));
        List<Workload> sides = List.of(new Workload(network.client, up, down), new Workload(network.server, down, up));
        for (Workload side : sides) {
            int victim = random.nextInt(STREAMS);
            side.toOpen = STREAMS;
            side.aborts = stream -> stream.id() / 4 == victim;
        }
        QuicConnection client = network.dial();
        for (int step = 0; step < 30; step++) {
            disturb(network, random);
            network.run(random.nextLong(500 * MS));
        }
        network.loss = 0;
        network.corruption = 0;
        network.runUntil(() -> sides.stream().allMatch(side -> side.completed + side.aborted == 2 * STREAMS)
                && client.streams.count() + network.server.connection.streams.count() == 0);
        assertThat(sides).allMatch(side -> side.aborted <= 4);
        return network;
    }

    private static long size(RandomGenerator random) {
        return random.nextLong(1L << random.nextInt(19));
    }

    private static QuicConfig config(RandomGenerator random) {
        QuicConfig config = new QuicConfig()
                .streams(new StreamLimits(
                        random.nextInt(1, 16),
                        3000 << random.nextInt(8),
                        5000 << random.nextInt(8),
                        500 << random.nextInt(10)))
                .handshakes(new HandshakeLimits(random.nextInt(2), 8, 512, 64, 2 * MINUTE))
                .idleTimeoutNs(2 * MINUTE)
                .aead(new AeadLimits(1L << random.nextInt(12), 1 << 23, 1 << 30));
        return random.nextInt(6) == 0 ? config.suites(CipherSuite.CHACHA20_POLY1305) : config;
    }

    private static void disturb(Network network, RandomGenerator random) {
        network.loss = List.of(0.0, 0.0, 0.01, 0.05, 0.1, 0.3, 1.0).get(random.nextInt(7));
        switch (random.nextInt(8)) {
            case 0 -> network.delayNs = random.nextLong(100 * MS);
            case 1 -> network.jitterNs = random.nextLong(30 * MS);
            case 2 -> network.duplication = random.nextDouble(0.2);
            case 3 -> network.corruption = random.nextDouble(0.2);
            case 4 -> network.mtu = random.nextInt(1200, 1500);
            case 5 -> network.bytesPerSecond = 50_000L << random.nextInt(10);
            default -> {
                QuicConnection client = network.client.connection;
                if (client.handshake.isConfirmed() && (random.nextBoolean() || client.migrate())) {
                    network.client.address =
                            Endpoint.parse("192.0.2." + random.nextInt(1, 3) + ":" + random.nextInt(5000, 5004));
                }
            }
        }
    }
}
