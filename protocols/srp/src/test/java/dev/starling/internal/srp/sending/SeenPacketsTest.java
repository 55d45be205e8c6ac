package dev.starling.internal.srp.sending;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.crypto.Hashes;
import org.junit.jupiter.api.Test;

final class SeenPacketsTest {
    private static final long TICK = 30_000_000_000L;

    private static Bytes id(int number) {
        return Bytes.wrap(Hashes.sha256(Bytes.utf8("id" + number).backingArray()));
    }

    @Test
    void an_id_is_closed_until_its_moment_and_open_from_then_on() {
        SeenPackets seen = new SeenPackets(80);
        assertThat(seen.contains(id(1), 0)).isFalse();
        seen.remember(id(1), 6 * TICK);
        assertThat(seen.contains(id(1), 6 * TICK - 1)).isTrue();
        assertThat(seen.contains(id(1), 6 * TICK)).isFalse();
    }

    @Test
    void closing_again_never_shortens() {
        SeenPackets seen = new SeenPackets(80);
        seen.remember(id(1), 6 * TICK);
        seen.remember(id(1), TICK);
        assertThat(seen.contains(id(1), 5 * TICK)).isTrue();
        seen.remember(id(1), 8 * TICK);
        assertThat(seen.contains(id(1), 7 * TICK)).isTrue();
    }

    @Test
    void an_id_whose_time_was_over_can_be_closed_again() {
        SeenPackets seen = new SeenPackets(80);
        seen.remember(id(1), TICK);
        assertThat(seen.contains(id(1), 2 * TICK)).isFalse();
        seen.remember(id(1), 3 * TICK);
        assertThat(seen.contains(id(1), 2 * TICK)).isTrue();
    }

    @Test
    void a_full_gate_forgets_first_what_it_would_forget_first_anyway() {
        SeenPackets seen = new SeenPackets(200);
        for (int i = 0; i < 100; i++) {
            seen.remember(id(i), (1100 - i) * TICK);
        }
        for (int i = 100; i < 150; i++) {
            seen.remember(id(i), 2000 * TICK);
        }
        assertThat(seen.size()).isEqualTo(100);
        for (int i = 0; i < 150; i++) {
            assertThat(seen.contains(id(i), 0)).as("id %d", i).isEqualTo(i < 50 || i >= 100);
        }
    }

    @Test
    void a_flood_of_long_ids_leaves_the_short_ones_their_places_and_the_other_way_round() {
        long now = 1000 * TICK;
        for (long flood : new long[] {TICK, 6 * TICK, 720 * TICK}) {
            SeenPackets seen = new SeenPackets(800);
            assertThat(seen.contains(id(0), now)).isFalse();
            for (int i = 0; i < 100; i++) {
                seen.remember(id(i), now + TICK);
                seen.remember(id(1000 + i), now + 6 * TICK);
                seen.remember(id(2000 + i), now + 720 * TICK);
            }
            for (int i = 0; i < 5000; i++) {
                seen.remember(id(10_000 + i), now + flood);
            }
            assertThat(seen.size()).isLessThanOrEqualTo(800);
            for (int i = 0; i < 100; i++) {
                assertThat(seen.contains(id(i), now)).as("a tick").isEqualTo(flood != TICK);
                assertThat(seen.contains(id(1000 + i), now)).as("minutes").isEqualTo(flood != 6 * TICK);
                assertThat(seen.contains(id(2000 + i), now)).as("hours").isEqualTo(flood != 720 * TICK);
            }
        }
    }

    @Test
    void memory_comes_back() {
        SeenPackets seen = new SeenPackets(800);
        for (int i = 0; i < 100; i++) {
            seen.remember(id(i), i);
            seen.remember(id(i), 10 * TICK + i);
            seen.remember(id(i), 100 * TICK + i);
        }
        assertThat(seen.size()).isEqualTo(300);
        seen.expire(49);
        assertThat(seen.size()).isEqualTo(250);
        assertThat(seen.nextExpiryNs()).isEqualTo(50);
        assertThat(seen.contains(id(99), 10 * TICK + 99)).isTrue();
        seen.expire(100 * TICK + 98);
        assertThat(seen.size()).isEqualTo(1);
        seen.expire(100 * TICK + 99);
        assertThat(seen.nextExpiryNs()).isEqualTo(Env.NEVER);
    }

    /** Attack row 25: 24 virtual hours of new ids, each replayed again and again. */
    @Test
    void a_replayer_gets_nothing_in_twice() {
        long hour = 3_600_000_000_000L;
        SeenPackets seen = new SeenPackets(65_536);
        int taken = 0;
        for (int minute = 0; minute < 24 * 60; minute++) {
            long now = minute * hour / 60;
            int newest = minute * 20;
            for (int i = Math.max(0, newest - 6000); i < newest; i += 150) {
                taken += take(seen, i, now, 24 * hour);
            }
            for (int i = newest; i < newest + 20; i++) {
                taken += take(seen, i, now, 24 * hour);
            }
        }
        assertThat(taken).isEqualTo(24 * 60 * 20);
    }

    private static int take(SeenPackets seen, int number, long now, long keep) {
        if (seen.contains(id(number), now)) {
            return 0;
        }
        seen.remember(id(number), now + keep);
        return 1;
    }
}
