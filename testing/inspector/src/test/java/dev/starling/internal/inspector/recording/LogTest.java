package dev.starling.internal.inspector.recording;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LogTest {
    private final Log<Long> log = new Log<>(4);

    private void add(int count) {
        for (int i = 0; i < count; i++) {
            log.add(log.count());
        }
    }

    @Test
    void a_reader_gets_what_follows_the_last_that_it_has_seen() {
        add(3);
        assertThat(log.since(0, 2)).isEqualTo(new Log.Batch<>(0, List.of(0L, 1L), 2));
        assertThat(log.since(2, 10)).isEqualTo(new Log.Batch<>(2, List.of(2L), 3));
        assertThat(log.since(99, 10)).isEqualTo(new Log.Batch<>(3, List.of(), 3));
    }

    @Test
    void a_late_reader_starts_at_the_oldest_that_is_retained() {
        add(10);
        assertThat(log.since(3, 100)).isEqualTo(new Log.Batch<>(6, List.of(6L, 7L, 8L, 9L), 10));
    }

    @Test
    void a_follower_gets_the_retained_and_all_later_observations() {
        add(5);
        List<Long> seen = new ArrayList<>();
        log.follow(seen::add);
        add(5);
        assertThat(seen).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L);
    }
}
