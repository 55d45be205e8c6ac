package dev.starling.internal.host.problems;

import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class LimitLogTest {
    private static final Limit SEATS = new Limit("seats", "refused a guest", "4 seats", "raise it (Hall.seatsMax)");

    private final List<String> lines = new ArrayList<>();
    private final LimitLog log = new LimitLog(lines::add);

    @Test
    void the_first_event_is_logged_at_once_with_the_limit_and_its_setting() {
        log.reached(SEATS, -5 * SECOND);

        assertThat(lines).containsExactly("refused a guest, because the limit is 4 seats: raise it (Hall.seatsMax)");
        assertThat(log.counters()).isEqualTo(Map.of("limits.seats", 1L));
    }

    @Test
    void later_events_share_a_line_that_counts_them() {
        for (int second = 0; second <= 60; second++) {
            log.reached(SEATS, second * SECOND);
        }

        assertThat(lines).hasSize(2).last().asString().startsWith("refused a guest (60 times), because");
        assertThat(log.counters()).containsEntry("limits.seats", 61L);
    }

    @Test
    void a_limit_that_is_reached_all_day_causes_about_one_line_an_hour() {
        for (int second = 0; second < 86_400; second++) {
            log.reached(SEATS, second * SECOND);
        }

        assertThat(lines).hasSizeBetween(24, 30);
    }

    @Test
    void one_limit_does_not_hide_another() {
        log.reached(SEATS, 0);
        log.reached(new Limit("tables", "refused a party", "2 tables", "wait"), 3, 0);

        assertThat(lines).hasSize(2).last().asString().startsWith("refused a party (3 times)");
    }
}
