package dev.starling.srp.sketch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import org.junit.jupiter.api.Test;

class CatchUpTest {
    private static final long MS = 1_000_000L;
    private static final Bytes LIAR = Bytes.utf8("liar");
    private static final Bytes HONEST = Bytes.utf8("honest");

    private final CatchUp catchUp = new CatchUp();

    @Test
    void a_promise_does_not_hold_up_the_mending_of_a_small_difference() {
        assertThat(catchUp.admits(LIAR, 1000, false, 0)).isTrue();
        assertThat(catchUp.admits(HONEST, 1000, false, MS)).isFalse();
        assertThat(catchUp.admits(HONEST, 1, false, MS)).isTrue();
    }

    @Test
    void who_promises_without_end_keeps_others_away_a_quarter_of_the_time() {
        int admitted = 0;
        for (int i = 0; i < 400; i++) {
            catchUp.admits(LIAR, 1000, false, i * 100 * MS);
            admitted += catchUp.admits(HONEST, 1000, false, i * 100 * MS) ? 1 : 0;
        }
        assertThat(admitted).isEqualTo(300);
    }

    @Test
    void who_hands_over_junk_without_end_does_not_take_the_turn_of_one_that_is_drawn() {
        for (long now = 0; now <= 5000 * MS; now += 10 * MS) {
            catchUp.gained(now);
            catchUp.admits(LIAR, 1000, false, now);
        }
        assertThat(catchUp.admits(HONEST, 1, true, 5000 * MS)).isTrue();
    }
}
