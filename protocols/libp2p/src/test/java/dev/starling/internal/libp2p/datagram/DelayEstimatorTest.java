package dev.starling.internal.libp2p.datagram;

import static dev.starling.internal.core.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Both clocks begin at zero, and the path takes no time. */
final class DelayEstimatorTest {
    private final DelayEstimator estimator = new DelayEstimator();

    @BeforeEach
    void presumeASleepOfTwoSeconds() {
        assertThat(estimator.delayNs(0, 0)).isZero();
        estimator.onSuspension(2_000 * MS);
    }

    @Test
    void a_slow_response_that_refutes_a_sleep_does_not_become_the_travel_time() {
        estimator.onResponse(100, 900 * MS, 900 * MS);
        assertThat(estimator.delayNs(200, 1_000 * MS) / MS).isBetween(795L, 800L);
    }

    @Test
    void a_sleep_of_the_sender_after_a_real_local_sleep_makes_nothing_late() {
        estimator.onResponse(2_100, 10 * MS, 100 * MS);
        estimator.onResponse(2_200, 900 * MS, 3_000 * MS);
        assertThat(estimator.delayNs(2_300, 3_100 * MS)).isZero();
    }
}
