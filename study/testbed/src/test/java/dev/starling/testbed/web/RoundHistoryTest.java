package dev.starling.testbed.web;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What the time line of an overlay goes back to has a limit, and says where it begins. */
final class RoundHistoryTest {
    private final RoundHistory kept = new RoundHistory();

    private String from(int number) {
        return new String(kept.from(number), UTF_8);
    }

    @Test
    void the_latest_three_hundred_are_kept() {
        assertThat(from(0)).isEqualTo("{\"first\":1,\"rounds\":[]}");
        for (int number = 1; number <= 310; number++) {
            kept.add(number, ("[" + number + "]").getBytes(UTF_8));
        }
        assertThat(from(309)).isEqualTo("{\"first\":11,\"rounds\":[[309],[310]]}");
        assertThat(from(0)).startsWith("{\"first\":11,\"rounds\":[[11],[12],");
    }

    @Test
    void of_large_ones_fewer_are_kept() {
        for (int number = 1; number <= 5; number++) {
            kept.add(number, new byte[3 << 20]);
        }
        assertThat(from(6)).isEqualTo("{\"first\":4,\"rounds\":[]}");
    }
}
