package dev.starling.reach;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class AnswersTest {
    private static final long SECOND = 1_000_000_000L;

    private final Answers answers = new Answers();

    @Test
    void one_slow_peer_changes_nothing_many_do_and_only_for_a_while() {
        answers.took(5 * SECOND, 0);
        assertThat(answers.usualNs(0)).isZero();
        answers.took(7, 0);
        answers.took(9, 0);
        assertThat(answers.usualNs(0)).isEqualTo(9);
        answers.took(2 * SECOND, 0);
        answers.took(3 * SECOND, 0);
        assertThat(answers.usualNs(SECOND)).isEqualTo(2 * SECOND);
        assertThat(answers.usualNs(21 * SECOND)).isZero();
    }
}
