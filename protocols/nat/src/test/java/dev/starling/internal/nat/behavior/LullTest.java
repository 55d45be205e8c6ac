package dev.starling.internal.nat.behavior;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import org.junit.jupiter.api.Test;

class LullTest {
    private static final long MS = 1_000_000L;

    private final Lull lull = new Lull(2000 * MS, 8000 * MS);
    private long nowMs = 5_000;

    private void hears(int times, int everyMs) {
        for (int i = 0; i < times; i++) {
            nowMs += everyMs;
            lull.heard(nowMs * MS);
            assertThat(lull.begins(nowMs * MS)).isFalse();
        }
    }

    /** When it is told, in milliseconds from now, if nothing comes any more; -1 for never. */
    private long silentAfterMs() {
        long sinceMs = nowMs;
        while (lull.deadlineNs() != Env.NEVER) {
            nowMs = Math.max(nowMs, lull.deadlineNs() / MS);
            if (lull.begins(nowMs * MS)) {
                return nowMs - sinceMs;
            }
        }
        return -1;
    }

    @Test
    void what_came_all_the_time_is_missed_after_400_ms() {
        hears(100, 50);
        assertThat(silentAfterMs()).isEqualTo(400);
        assertThat(silentAfterMs()).isEqualTo(-1);
    }

    @Test
    void what_comes_now_and_then_is_not_missed() {
        hears(100, 300);
        assertThat(silentAfterMs()).isEqualTo(-1);
        hears(20, 50);
        assertThat(silentAfterMs()).isEqualTo(-1);
    }

    @Test
    void an_answer_is_missed_400_ms_after_the_first_question() {
        lull.asked(nowMs * MS);
        nowMs += 300;
        lull.asked(nowMs * MS);
        assertThat(silentAfterMs()).isEqualTo(100);
        lull.asked(nowMs * MS);
        lull.heard(nowMs * MS);
        assertThat(silentAfterMs()).isEqualTo(-1);
    }

    @Test
    void who_stops_often_is_asked_ever_more_seldom_until_it_was_for_a_reason() {
        for (int pauseMs : new int[] {400, 2000, 4000, 8000, 8000}) {
            nowMs = Math.max(nowMs, 5_000);
            lull.asked(nowMs * MS);
            assertThat(silentAfterMs()).isEqualTo(pauseMs);
        }
        lull.wasReal();
        lull.asked(nowMs * MS);
        assertThat(silentAfterMs()).isEqualTo(8000);
        lull.asked(nowMs * MS);
        assertThat(silentAfterMs()).isEqualTo(2000);
    }
}
