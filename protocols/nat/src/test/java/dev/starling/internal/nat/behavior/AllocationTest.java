package dev.starling.internal.nat.behavior;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.nat.behavior.Allocation.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What sixteen sockets' ports say of how a NAT chooses them. */
class AllocationTest {
    private static List<Sample> samples(int count, IntUnaryOperator outer) {
        List<Sample> samples = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            samples.add(new Sample(i, 40_000 + 3 * i, outer.applyAsInt(i)));
        }
        return samples;
    }

    @Test
    void kept_ports_are_kept_though_some_were_taken() {
        assertThat(Allocation.of(samples(16, i -> i % 3 == 0 ? 1111 * (i + 1) : 40_000 + 3 * i), 1))
                .contains(new Allocation.Preserved());
    }

    @ParameterizedTest(name = "steps of {0}, {1} flows from one sample to the next")
    @CsvSource({"1, 1", "2, 1", "1, 3", "-1, 3", "16, 2"})
    void steps_are_found_though_others_take_ports_and_the_range_ends(int step, int flows) {
        List<Sample> samples = samples(16, i -> 20_000 + step * flows * i + (i > 5 ? 7 : 0) - (i > 12 ? 15_000 : 0));
        assertThat(Allocation.of(samples, flows)).contains(new Allocation.Sequential(step));
        samples.remove(3);
        assertThat(Allocation.of(samples, flows)).as("one answer lost").contains(new Allocation.Sequential(step));
    }

    @Test
    void a_block_is_told_from_chance_in_99_of_100_cases() {
        SplittableRandom random = new SplittableRandom(2);
        int blocks = 0;
        int any = 0;
        int right = 0;
        for (int run = 0; run < 1000; run++) {
            Allocation block = Allocation.of(samples(16, i -> 20_480 + random.nextInt(2048)), 1)
                    .orElseThrow();
            blocks += block instanceof Allocation.Block ? 1 : 0;
            right += block.equals(new Allocation.Block(20_480, 22_527)) ? 1 : 0;
            Allocation all = Allocation.of(samples(16, i -> random.nextInt(1024, 65_536)), 1)
                    .orElseThrow();
            any += all instanceof Allocation.Random ? 1 : 0;
        }
        assertThat(blocks).isGreaterThanOrEqualTo(990);
        assertThat(any).isGreaterThanOrEqualTo(990);
        assertThat(right).as("its ends").isGreaterThanOrEqualTo(900);
    }

    @Test
    void few_samples_say_nothing() {
        assertThat(Allocation.of(samples(3, i -> i + 5000), 1)).isEmpty();
        assertThat(Allocation.of(List.of(), 1)).isEmpty();
    }
}
