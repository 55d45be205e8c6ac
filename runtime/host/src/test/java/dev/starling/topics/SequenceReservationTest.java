package dev.starling.topics;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.ProtocolStore;
import org.junit.jupiter.api.Test;

class SequenceReservationTest {
    /** Receivers detect no replays of an author whose numbers are two minutes ahead of their clocks. */
    @Test
    void many_short_runs_keep_the_numbers_increasing_and_close_to_the_clock() {
        ProtocolStore store = ProtocolStore.inMemory();
        long[] number = {0};
        for (long epochMs = 1_800_000_000_000L; epochMs < 1_800_000_100_000L; epochMs += 1000) {
            long before = number[0];
            SequenceReservation run = new SequenceReservation(store);
            // The loop is used only for a store that has failed to read.
            run.restore(null, bound -> number[0] = bound);
            assertThat(number[0]).isGreaterThanOrEqualTo(before);
            number[0] = Math.max(number[0] + 1, epochMs * MS);
            run.onUsed(number[0], epochMs);

            assertThat(number[0] - epochMs * MS).isLessThan(61 * SECOND);
        }
    }
}
