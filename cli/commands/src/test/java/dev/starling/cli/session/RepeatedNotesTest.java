package dev.starling.cli.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatedNotesTest {
    private final List<String> printed = new ArrayList<>();
    private long nowNs;
    private final RepeatedNotes notes = new RepeatedNotes(printed::add, () -> nowNs);

    @Test
    void a_repeated_failure_is_printed_once_a_minute_with_its_count() {
        for (int second = 0; second <= 61; second++, nowNs += 1_000_000_000L) {
            notes.print("down");
        }
        notes.print("refused");

        assertThat(printed)
                .containsExactly(
                        "down",
                        "the last failure was repeated 59 times",
                        "down",
                        "the last failure was repeated once",
                        "refused");
    }
}
