package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ParallelWorldsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private record Run(String traceHash, long events, Duration elapsed) {}

    private static Run run(SimulatedWorld world) {
        try (world) {
            Peer server = world.loss(0.02).peer(options -> options.listen("/ip4/0.0.0.0/tcp/9001"));

            int[] answered = {0};
            for (Peer client : world.nat(1, NatKind.PRC).peers(3, options -> {})) {
                world.spawn(client, "client", () -> {
                    client.connect(server.addresses(), TIMEOUT).ping(TIMEOUT);
                    answered[0]++;
                });
            }
            assertThat(world.runUntil(() -> answered[0] == 3, TIMEOUT)).isTrue();
            assertThat(world.foreignThreads()).isEmpty();
            return new Run(world.traceHash(), world.eventCount(), world.elapsed());
        }
    }

    @Test
    void worlds_in_parallel_threads_have_the_traces_that_they_have_alone() throws Exception {
        List<Callable<Run>> seeds = IntStream.range(0, 8)
                .<Callable<Run>>mapToObj(
                        i -> () -> run(SimulatedWorld.seeded(i / 2).fixedHandshakeKeys()))
                .toList();
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            List<Future<Run>> parallel = threads.invokeAll(seeds);
            for (int i = 0; i < seeds.size(); i++) {
                assertThat(parallel.get(i).get()).isEqualTo(seeds.get(i).call());
            }
        }
    }

    @Test
    void fixed_handshake_keys_change_the_ciphertext_but_not_the_timing() {
        Run plain = run(SimulatedWorld.seeded(1));
        Run fixed = run(SimulatedWorld.seeded(1).fixedHandshakeKeys());
        assertThat(fixed.traceHash()).isNotEqualTo(plain.traceHash());
        assertThat(fixed.events()).isEqualTo(plain.events());
        assertThat(fixed.elapsed()).isEqualTo(plain.elapsed());
    }
}
