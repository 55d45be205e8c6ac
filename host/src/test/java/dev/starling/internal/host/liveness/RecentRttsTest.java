package dev.starling.internal.host.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RecentRttsTest {
    private static final long SECOND = 1_000_000_000L;

    private final RecentRtts answers = new RecentRtts();

    @Test
    void one_slow_peer_changes_nothing_many_do_and_only_for_a_while() {
        answers.record(5 * SECOND, 0);
        assertThat(answers.medianNs(0)).isZero();
        answers.record(7, 0);
        answers.record(9, 0);
        assertThat(answers.medianNs(0)).isEqualTo(9);
        answers.record(2 * SECOND, 0);
        answers.record(3 * SECOND, 0);
        assertThat(answers.medianNs(SECOND)).isEqualTo(2 * SECOND);
        assertThat(answers.medianNs(21 * SECOND)).isZero();
    }
}
