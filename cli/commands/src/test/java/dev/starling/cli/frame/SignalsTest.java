package dev.starling.cli.frame;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SignalsTest {
    private static final int INT = 2;
    private static final int TERM = 15;
    private static final long MS = 1_000_000L;

    private final StopSignal stop = new StopSignal();
    private final List<Integer> halts = new ArrayList<>();
    private final Signals signals = new Signals(stop, halts::add);

    @Test
    void a_signal_that_comes_twice_at_once_ends_the_command_in_order() {
        signals.received(TERM, 0);
        signals.received(TERM, 5 * MS);
        assertThat(stop.within(Duration.ZERO)).isTrue();
        assertThat(halts).isEmpty();
    }

    @Test
    void who_keeps_pressing_ends_the_process() {
        signals.received(INT, 0);
        signals.received(INT, 150 * MS);
        signals.received(INT, 300 * MS);
        assertThat(halts).containsExactly(130);
    }

    @Test
    void during_a_drain_the_second_signal_ends_the_wait_and_the_third_halts() {
        List<String> ended = new ArrayList<>();
        signals.received(TERM, 0);
        stop.onNextSignal(() -> ended.add("wait"));
        signals.received(TERM, 1000 * MS);
        signals.received(TERM, 1005 * MS);
        assertThat(ended).hasSize(1);
        assertThat(halts).isEmpty();
        signals.received(TERM, 2000 * MS);
        assertThat(halts).containsExactly(143);
    }

    @Test
    void a_command_that_is_ending_for_another_reason_is_not_waited_for() {
        stop.with(1);
        signals.received(INT, 0);
        assertThat(halts).containsExactly(130);
    }
}
