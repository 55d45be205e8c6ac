package dev.starling.internal.libp2p.yamux;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.testing.Seeds;
import java.util.HashSet;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class YamuxStreamIdWindowTest {
    private final YamuxStreamIdWindow numbers = new YamuxStreamIdWindow();

    @Test
    void a_number_is_new_once() {
        assertThat(numbers.register(1)).isEqualTo(YamuxStreamIdWindow.Verdict.NEW);
        assertThat(numbers.register(1)).isEqualTo(YamuxStreamIdWindow.Verdict.USED);
        assertThat(numbers.register(5)).isEqualTo(YamuxStreamIdWindow.Verdict.NEW);
        assertThat(numbers.register(3)).as("overtaken by 5").isEqualTo(YamuxStreamIdWindow.Verdict.NEW);
        assertThat(numbers.register(3)).isEqualTo(YamuxStreamIdWindow.Verdict.USED);
    }

    @Test
    void what_lies_1024_streams_back_is_forgotten_and_what_lies_1023_back_is_not() {
        assertThat(numbers.register(2049)).isEqualTo(YamuxStreamIdWindow.Verdict.NEW);
        assertThat(numbers.register(1)).isEqualTo(YamuxStreamIdWindow.Verdict.FORGOTTEN);
        assertThat(numbers.register(3)).isEqualTo(YamuxStreamIdWindow.Verdict.NEW);
        assertThat(numbers.register(0xFFFF_FFFFL)).isEqualTo(YamuxStreamIdWindow.Verdict.NEW);
        assertThat(numbers.register(2049)).isEqualTo(YamuxStreamIdWindow.Verdict.FORGOTTEN);
        assertThat(numbers.register(0xFFFF_FFFFL)).isEqualTo(YamuxStreamIdWindow.Verdict.USED);
    }

    @Seeds(50)
    void it_remembers_like_one_who_remembers_everything(RandomGenerator random) {
        Set<Long> used = new HashSet<>();
        int parity = random.nextInt(2);
        long highest = -1;
        long middle = 0;
        for (int i = 0; i < 3000; i++) {
            middle += random.nextInt(500) == 0 ? random.nextInt(5000) : random.nextInt(3);
            long index = Math.max(0, middle + random.nextInt(-1300, 100));
            YamuxStreamIdWindow.Verdict verdict = numbers.register(2 * index + parity);
            if (index <= highest - YamuxStreamIdWindow.WINDOW_SIZE) {
                assertThat(verdict).isEqualTo(YamuxStreamIdWindow.Verdict.FORGOTTEN);
            } else {
                assertThat(verdict == YamuxStreamIdWindow.Verdict.NEW).isEqualTo(used.add(index));
                assertThat(verdict).isNotEqualTo(YamuxStreamIdWindow.Verdict.FORGOTTEN);
                highest = Math.max(highest, index);
            }
        }
    }
}
