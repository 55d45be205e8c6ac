package dev.starling.internal.srp.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CatchUpSchedulerTest {
    private static final long MS = 1_000_000L;
    private static final Bytes LIAR = Bytes.utf8("liar");
    private static final Bytes HONEST = Bytes.utf8("honest");

    private final CatchUpScheduler catchUp = new CatchUpScheduler();
    private final SplittableRandom random = new SplittableRandom(1);

    private boolean admits(Bytes peer, long ahead, boolean drawn, long nowNs) {
        return catchUp.admits(peer, ahead, drawn, nowNs, random);
    }

    private void junk(long fromMs, long toMs) {
        for (long ms = fromMs; ms <= toMs; ms += 10) {
            catchUp.gained(ms * MS);
        }
    }

    @Test
    void a_promise_does_not_hold_up_the_mending_of_a_small_difference() {
        assertThat(admits(LIAR, 1000, false, 0)).isTrue();
        assertThat(admits(HONEST, 1000, false, MS)).isFalse();
        assertThat(admits(HONEST, 1, false, MS)).isTrue();
    }

    @Test
    void who_promises_without_end_keeps_others_away_a_quarter_of_the_time() {
        int admitted = 0;
        for (int i = 0; i < 400; i++) {
            admits(LIAR, 1000, false, i * 100 * MS);
            admitted += admits(HONEST, 1000, false, i * 100 * MS) ? 1 : 0;
        }
        assertThat(admitted).isEqualTo(300);
    }

    @Test
    void who_hands_over_junk_without_end_does_not_take_the_turn_of_one_that_is_drawn() {
        for (long now = 0; now <= 5000 * MS; now += 10 * MS) {
            catchUp.gained(now);
            admits(LIAR, 1000, false, now);
        }
        assertThat(admits(HONEST, 100, true, 5000 * MS)).isTrue();
    }

    @Test
    void nor_does_one_who_pauses_to_be_taken_as_the_source_again() {
        admits(LIAR, 40, false, 0);
        junk(0, 3600);
        assertThat(admits(LIAR, 40, false, 4000 * MS)).isTrue();
        junk(4000, 5000);
        assertThat(admits(HONEST, 100, true, 5000 * MS)).isTrue();
        assertThat(admits(HONEST, 100, true, 5001 * MS)).isFalse();
    }

    @Test
    void who_is_catching_up_serves_those_who_are_further_behind() {
        junk(0, 1000);
        for (int i = 0; i < 10; i++) {
            assertThat(admits(HONEST, -100, false, 1000 * MS)).isTrue();
        }
    }

    @Test
    void without_a_source_nobody_waits_and_that_moment_is_one_that_a_driver_can_subtract_from() {
        assertThat(catchUp.freeNs()).isZero();
    }
}
