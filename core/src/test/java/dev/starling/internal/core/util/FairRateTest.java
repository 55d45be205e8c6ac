package dev.starling.internal.core.util;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FairRateTest {
    private static final long MS = SECOND / 1000;

    private final AtomicLong rate = new AtomicLong(1000);
    private final FairRate limit = new FairRate(rate::get, 0);
    private final FairRate.Flow first = limit.newFlow();
    private final FairRate.Flow second = limit.newFlow();

    @Test
    void the_burst_is_one_seconds_worth_however_long_the_limit_was_idle() {
        first.charge(1000, -5 * SECOND);
        assertThat(first.delayNs(-5 * SECOND)).isZero();
        first.charge(1500, 100 * SECOND);
        assertThat(first.delayNs(100 * SECOND)).isEqualTo(500 * MS);
        assertThat(first.delayNs(100 * SECOND + 500 * MS)).isZero();
    }

    @Test
    void a_large_debt_occupies_one_share_and_does_not_stall_the_others() {
        first.charge(61_000, 0);
        second.charge(100, 0);
        assertThat(second.delayNs(0)).isEqualTo(200 * MS);
        assertThat(second.delayNs(200 * MS)).isZero();
        assertThat(first.delayNs(200 * MS)).isEqualTo(59_900 * MS);
    }

    @Test
    void a_debt_does_not_outlast_its_rate() {
        first.charge(61_000, 0);
        rate.set(1_000_000);
        assertThat(first.delayNs(MS)).isZero();
        rate.set(0);
        first.charge(1L << 40, MS);
        assertThat(first.delayNs(MS)).isZero();
    }

    @Test
    void a_flood_of_datagrams_gets_only_what_a_modest_flow_leaves() {
        rate.set(100_000);
        long flooded = 0;
        for (long ms = 0; ms < 10_000; ms++) {
            for (int i = 0; i < 10; i++) {
                flooded += first.tryTake(1000, ms * MS) ? 1000 : 0;
            }
            if (ms % 50 == 0) {
                assertThat(second.tryTake(1000, ms * MS)).isTrue();
            }
        }
        assertThat(flooded).isBetween(890_000L, 910_000L);
    }
}
