package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import org.junit.jupiter.api.Test;

class NewPortPauseTest {
    private static final IpAddress HOME = IpAddress.parse("11.0.0.1");

    private final NewPortPause pause = new NewPortPause();

    @Test
    void twelve_failures_in_a_row_pause_the_tests_of_one_ip_address_for_fifteen_minutes() {
        for (int i = 1; i <= 12; i++) {
            assertThat(pause.endNs(HOME)).isNegative();
            pause.onFailure(HOME, i * 10 * SECOND);
        }
        assertThat(pause.endNs(HOME)).isEqualTo((120 + 900) * SECOND);
        assertThat(pause.endNs(IpAddress.parse("11.0.0.2"))).isNegative();
    }

    @Test
    void occasional_failures_cause_no_pause() {
        for (int i = 1; i <= 24; i++) {
            pause.onFailure(HOME, i * 100 * SECOND);
        }
        assertThat(pause.endNs(HOME)).isNegative();
    }
}
