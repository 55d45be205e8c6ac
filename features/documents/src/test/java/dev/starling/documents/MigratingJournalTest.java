package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.MemoryProtocolStore;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The journal of a store that may hold data in format 1. */
class MigratingJournalTest {
    private final MemoryProtocolStore store = new MemoryProtocolStore();

    private static Bytes update(int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(length).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    /** Stores an update as two fragments in format 1. */
    private void addFragments(Bytes update) {
        int half = update.length() / 2;
        for (int index = 0; index < 2; index++) {
            Bytes header = Bytes.fromHex("ff".repeat(10) + "01".repeat(16) + "0000000" + index + "00000002");
            store.add(Bytes.concat(header, Bytes.of(update.backingArray(), index * half, half)));
        }
    }

    @Test
    void format_1_is_read_before_the_journal_and_removed_by_the_next_snapshot() {
        store.writeBlob(update(100));
        addFragments(update(6000));
        MigratingJournal journal = new MigratingJournal(store);
        assertThat(journal.append(update(10))).isTrue();
        assertThat(new MigratingJournal(store).entries()).containsExactly(update(100), update(6000), update(10));

        journal.replace(update(200));
        assertThat(new MigratingJournal(store).entries()).containsExactly(update(200));
    }

    @Test
    void an_update_with_a_missing_fragment_is_omitted() {
        store.add(update(10));
        addFragments(update(6000));
        store.remove(store.records().getLast());
        assertThat(new MigratingJournal(store).entries()).containsExactly(update(10));
    }
}
