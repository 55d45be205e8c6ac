package dev.starling.internal.torrent.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.testing.TestEnv;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Addresses that never answer must not hold up the others. */
class DialRateTest {
    private static final long SECOND = 1_000_000_000L;

    private final TorrentMachine machine = new TorrentMachine(TorrentConfig.DEFAULT, Bytes.EMPTY, Bytes.EMPTY);

    private long dials(TorrentInput input, int second) {
        List<TorrentOutput> outputs = new ArrayList<>();
        machine.handle(input, new TestEnv<TorrentOutput>(second * SECOND, outputs::add, new SplittableRandom(1)));
        return outputs.stream().filter(TorrentOutput.Dial.class::isInstance).count();
    }

    @Test
    void a_hundred_are_dialed_at_once_and_then_fifty_a_second_up_to_four_hundred() {
        List<Endpoint> silent = IntStream.range(2_000, 3_000)
                .mapToObj(port -> Endpoint.parse("11.0.0.1:" + port))
                .toList();

        assertThat(dials(new TorrentInput.Found(silent, false), 1)).isEqualTo(100);
        assertThat(IntStream.rangeClosed(2, 8).mapToObj(second -> dials(new TorrentInput.Tick(), second)))
                .containsExactly(50L, 50L, 50L, 50L, 50L, 50L, 0L);
    }
}
