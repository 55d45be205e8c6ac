package dev.starling.lab.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class BenchmarkPeerTest {
    @Test
    void a_load_begins_at_its_rate_although_the_peer_was_idle() {
        try (SimulatedWorld world = SimulatedWorld.seeded(1);
                BenchmarkPeer source = peer(world);
                BenchmarkPeer sink = peer(world)) {
            world.sleep(Duration.ofMillis(900));
            source.offer(Stream.generate(() -> new byte[1]).iterator(), sink.local(), 500);
            world.sleep(Duration.ofMillis(100));
            long offered = source.queryOnLoop(() -> source.offered);
            assertThat(offered).isBetween(48L, 51L);
        }
    }

    private static BenchmarkPeer peer(SimulatedWorld world) {
        return new BenchmarkPeer(world, SrpConfig.DEFAULT, /* indexed= */ false, /* counting= */ true);
    }
}
