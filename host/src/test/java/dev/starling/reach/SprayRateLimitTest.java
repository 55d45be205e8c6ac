package dev.starling.reach;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import org.junit.jupiter.api.Test;

class SprayRateLimitTest {
    private static final long MINUTE = 60_000_000_000L;
    private static final IpAddress SILENT = IpAddress.parse("11.0.9.9");

    private final SprayRateLimit bursts = new SprayRateLimit();

    private void begin(int times) {
        for (int i = 0; i < times; i++) {
            assertThat(bursts.permits(SILENT, i * MINUTE)).isTrue();
            bursts.recordSpray(SILENT, i * MINUTE);
        }
    }

    @Test
    void an_address_that_never_answers_is_left_alone_for_a_while_whoever_names_it() {
        begin(5);
        assertThat(bursts.permits(SILENT, 5 * MINUTE)).isFalse();
        assertThat(bursts.permits(IpAddress.parse("11.0.9.8"), 5 * MINUTE)).isTrue();
        assertThat(bursts.permits(SILENT, 10 * MINUTE)).isTrue();
    }

    @Test
    void whoever_answers_is_not_counted() {
        begin(4);
        bursts.answered(SILENT);
        begin(5);
    }

    @Test
    void so_many_addresses_at_a_time_and_no_more() {
        for (int i = 0; i < 256; i++) {
            IpAddress to = IpAddress.parse("11.1.0." + i);
            assertThat(bursts.permits(to, 0)).isTrue();
            bursts.recordSpray(to, 0);
        }
        assertThat(bursts.permits(SILENT, MINUTE)).isFalse();
        assertThat(bursts.permits(SILENT, 10 * MINUTE)).isTrue();
    }
}
