package dev.starling.internal.nat.traversal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PunchScheduleTest {
    private static final long MS = 1_000_000L;
    private static final long START_NS = 42_000 * MS;

    /** Everything that an attempt does, each with its time in milliseconds; the relay's turn comes after two seconds. */
    private static List<String> course(TraversalStrategy approach, boolean burst) {
        PunchSchedule attempt = new PunchSchedule(approach, burst, 2048 * MS, START_NS);
        List<String> course = new ArrayList<>();
        long now = START_NS;
        while (!attempt.isOver(now)) {
            for (PunchSchedule.Step step : attempt.due(now)) {
                course.add((now - START_NS) / MS + " " + step);
            }
            assertThat(attempt.nextNs()).isGreaterThan(now);
            now = attempt.nextNs();
        }
        course.add((now - START_NS) / MS + " over");
        return course;
    }

    @Test
    void a_direct_attempt_pings_three_times() {
        assertThat(course(TraversalStrategy.DIRECT, false))
                .containsExactly("0 PING", "500 PING", "2000 PING", "2048 RELAY", "6000 over");
    }

    @Test
    void towards_a_hard_nat_ports_are_opened_at_once() {
        assertThat(course(TraversalStrategy.OPEN_PORTS, true))
                .containsExactly("0 PING", "0 OPEN_PORTS", "500 PING", "2000 PING", "2048 RELAY", "6000 over");
    }

    @Test
    void from_behind_a_hard_nat_the_whole_pool_pings_four_times() {
        assertThat(course(TraversalStrategy.MANY_SOCKETS, true))
                .containsExactly(
                        "0 PING",
                        "100 PING_FROM_POOL",
                        "500 PING",
                        "700 PING_FROM_POOL",
                        "1300 PING_FROM_POOL",
                        "2000 PING",
                        "2048 RELAY",
                        "2200 PING_FROM_POOL",
                        "6000 over");
    }

    @Test
    void between_two_hard_nats_the_relay_comes_first_and_pings_are_tried_all_the_same() {
        assertThat(course(TraversalStrategy.RELAY, false))
                .containsExactly("0 RELAY", "0 PING", "500 PING", "2000 PING", "6000 over");
    }

    @Test
    void without_leave_to_send_hundreds_of_datagrams_only_pings_go() {
        assertThat(course(TraversalStrategy.OPEN_PORTS, false)).isEqualTo(course(TraversalStrategy.DIRECT, false));
        assertThat(course(TraversalStrategy.MANY_SOCKETS, false)).isEqualTo(course(TraversalStrategy.DIRECT, false));
    }

    @Test
    void what_is_late_is_caught_up_with_one_at_a_time() {
        PunchSchedule attempt = new PunchSchedule(TraversalStrategy.DIRECT, false, 2048 * MS, START_NS);
        long late = START_NS + 2100 * MS;
        assertThat(attempt.due(late)).containsExactly(PunchSchedule.Step.PING, PunchSchedule.Step.RELAY);
        assertThat(attempt.due(late)).containsExactly(PunchSchedule.Step.PING);
        assertThat(attempt.due(late)).containsExactly(PunchSchedule.Step.PING);
        assertThat(attempt.due(late)).isEmpty();
    }

    @Test
    void random_ports_are_all_different_and_none_is_a_service_port() {
        RandomPorts ports = new RandomPorts();
        SplittableRandom random = new SplittableRandom(1);
        List<Integer> drawn = new ArrayList<>();
        for (int i = 0; i < 5000; i++) {
            drawn.add(ports.next(random));
        }
        assertThat(drawn).doesNotHaveDuplicates().allMatch(port -> port >= 1024 && port < 65_536);
    }
}
