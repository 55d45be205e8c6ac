package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.spi.MemoryProtocolStore;
import dev.starling.peer.ProtocolStore;
import org.junit.jupiter.api.Test;

class SequenceReservationTest {
    /** Receivers detect no replays of an author whose numbers are two minutes ahead of their clocks. */
    @Test
    void many_short_runs_keep_the_numbers_increasing_and_close_to_the_clock() {
        ProtocolStore store = new MemoryProtocolStore();
        long[] number = {0};
        for (long epochMs = 1_800_000_000_000L; epochMs < 1_800_000_100_000L; epochMs += 1000) {
            long before = number[0];
            SequenceReservation run = new SequenceReservation(store);
            run.restore(Runnable::run, epochMs, bound -> number[0] = bound);
            assertThat(number[0]).isGreaterThanOrEqualTo(before);
            number[0] = Math.max(number[0] + 1, epochMs * MS);
            run.onUsed(number[0], epochMs);

            assertThat(number[0] - epochMs * MS).isLessThan(61 * SECOND);
        }
    }

    @Test
    void a_backup_that_is_restored_at_once_does_not_repeat_the_numbers_of_the_run_after_it() {
        long epochMs = 1_800_000_000_000L;
        ProtocolStore backup = new MemoryProtocolStore();
        new SequenceReservation(backup).onUsed(epochMs * MS, epochMs);
        long[] first = new long[2];
        new SequenceReservation(backup).restore(Runnable::run, epochMs + 1000, bound -> first[0] = bound);
        new SequenceReservation(backup).restore(Runnable::run, epochMs + 2000, bound -> first[1] = bound);

        assertThat(first[1]).isGreaterThan(first[0] + 1_000_000);
    }
}
