package dev.starling.testbed.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ThrottleTest {
    private static final long MS = 1_000_000;

    @Test
    void one_slow_update_does_not_freeze_the_page_but_slow_updates_get_a_twentieth_of_the_time() {
        Throttle throttle = new Throttle();

        assertThat(throttle.pauseNs(MS)).isEqualTo(100 * MS);
        assertThat(throttle.pauseNs(1000 * MS)).isLessThan(200 * MS);
        IntStream.range(0, 10).forEach(_ -> throttle.pauseNs(1000 * MS));
        assertThat(throttle.pauseNs(1000 * MS)).isEqualTo(19_000 * MS);
    }
}
