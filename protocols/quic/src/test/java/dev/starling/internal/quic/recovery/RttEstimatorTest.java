package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

final class RttEstimatorTest {
    private final RttEstimator rtt = new RttEstimator();

    @Test
    void a_first_sample_that_includes_an_outage_is_forgotten_at_the_next_one() {
        rtt.add(19 * SECOND, 0, 20 * SECOND);
        rtt.add(100 * MS, 0, 21 * SECOND);

        assertThat(rtt.smoothedNs).isEqualTo(100 * MS);
        assertThat(rtt.probeTimeoutNs()).isEqualTo(300 * MS);
    }

    @Test
    void a_queue_that_drains_changes_the_estimate_by_an_eighth() {
        rtt.add(900 * MS, 0, SECOND);
        rtt.add(100 * MS, 0, 2 * SECOND);

        assertThat(rtt.smoothedNs).isEqualTo(800 * MS);
    }
}
