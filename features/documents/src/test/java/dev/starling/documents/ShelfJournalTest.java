package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.peer.ProtocolStore;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The journal of a shelf that has only records and a whole piece. */
class ShelfJournalTest {
    private final ProtocolStore shelf = ProtocolStore.inMemory();

    private static Bytes update(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(length).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4096, 4097, 8124, 8125, 1 << 20})
    void an_update_is_appended_without_rewriting_the_snapshot(int length) {
        ShelfJournal journal = new ShelfJournal(shelf);
        journal.replace(update(100));

        assertThat(journal.append(update(length))).isTrue();

        assertThat(shelf.readBlob()).isEqualTo(update(100));
        assertThat(new ShelfJournal(shelf).entries()).isEqualTo(List.of(update(100), update(length)));
    }

    @Test
    void an_update_with_a_missing_fragment_is_omitted() {
        ShelfJournal journal = new ShelfJournal(shelf);
        journal.append(update(10));
        journal.append(update(10_000));
        shelf.remove(shelf.records().getLast());

        assertThat(new ShelfJournal(shelf).entries()).containsExactly(update(10));
    }

    @Test
    void a_snapshot_is_requested_before_a_shelf_could_evict_records() {
        ShelfJournal journal = new ShelfJournal(shelf);
        assertThat(journal.append(update(2 << 20))).isTrue();
        assertThat(journal.append(update(3 << 20))).isFalse();

        assertThat(journal.replace(update(5 << 20))).isTrue();

        assertThat(shelf.records()).isEmpty();
        assertThat(journal.append(update(2 << 20))).isTrue();
    }
}
