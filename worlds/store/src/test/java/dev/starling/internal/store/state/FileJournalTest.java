package dev.starling.internal.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.FileJournal;
import dev.starling.internal.host.store.Journal;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FileJournalTest {
    private static final Bytes FIRST = Bytes.utf8("the first update");
    private static final Bytes SECOND = Bytes.utf8("the second update");
    private static final Bytes THIRD = Bytes.utf8("the third update");
    private static final Bytes SNAPSHOT = Bytes.utf8("a snapshot");

    private final FaultyFolder folder = new FaultyFolder(new SplittableRandom(1));
    private final List<String> warnings = new ArrayList<>();

    private FileJournal open(FaultyFolder in) {
        return new FileJournal(in, () -> {}, warnings::add);
    }

    /** Returns a journal file as earlier releases have written it, without groups. */
    private static byte[] encode(List<Bytes> entries) {
        FaultyFolder disk = new FaultyFolder(new SplittableRandom(1));
        FileJournal journal = new FileJournal(disk, () -> {}, warning -> {});
        entries.forEach(journal::append);
        try {
            journal.write();
            return disk.read("journal", Integer.MAX_VALUE);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** Writes a snapshot in parts and then single entries, and returns them all. */
    private List<Bytes> fill(int entryBytes) throws IOException {
        SplittableRandom random = new SplittableRandom(2);
        List<Bytes> entries = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            byte[] entry = new byte[entryBytes];
            random.nextBytes(entry);
            entries.add(Bytes.wrap(entry));
        }
        FileJournal journal = open(folder);
        journal.replace(entries.subList(0, 4));
        for (Bytes entry : entries.subList(4, 8)) {
            journal.append(entry);
            journal.write();
        }
        return entries;
    }

    private static Bytes concat(List<Bytes> entries) {
        return Bytes.concat(entries.toArray(Bytes[]::new));
    }

    @Test
    void only_the_last_entries_that_are_not_written_are_joined() throws IOException {
        FileJournal journal = open(folder);
        journal.append(SNAPSHOT);
        journal.write();
        journal.append(FIRST);
        journal.append(SECOND);
        assertThat(journal.joinLast(3, FileJournalTest::concat)).isEqualTo(Journal.ENTRY_OVERHEAD_BYTES);
        journal.append(THIRD);
        journal.append(FIRST);
        journal.joinLast(2, FileJournalTest::concat);
        journal.write();

        assertThat(open(folder).entries())
                .containsExactly(SNAPSHOT, Bytes.concat(FIRST, SECOND), Bytes.concat(THIRD, FIRST));
    }

    @Test
    void entries_that_a_write_has_begun_with_are_not_joined() throws IOException {
        FileJournal journal = open(folder);
        journal.append(SNAPSHOT);
        journal.write();
        journal.append(FIRST);
        folder.failAfter(0);
        assertThatThrownBy(journal::write).isInstanceOf(IOException.class);
        journal.append(SECOND);
        journal.append(THIRD);
        journal.joinLast(3, FileJournalTest::concat);

        assertThat(journal.entries()).containsExactly(SNAPSHOT, FIRST, Bytes.concat(SECOND, THIRD));
    }

    @Test
    void any_one_damaged_block_is_repaired_and_reported() throws IOException {
        List<Bytes> entries = fill(20_000);
        byte[] whole = folder.read("journal", Integer.MAX_VALUE);
        for (int start = 0; start < whole.length; start += 4096) {
            byte[] damaged = whole.clone();
            Arrays.fill(damaged, start, Math.min(whole.length, start + 4096), (byte) 0);
            folder.plant("journal", damaged);
            warnings.clear();
            assertThat(open(folder).entries()).isEqualTo(entries);
            assertThat(warnings).singleElement().asString().contains("repaired");
        }
    }

    @Test
    void a_file_that_is_cut_at_any_byte_is_reported_and_kept() throws IOException {
        List<Bytes> entries = fill(10);
        byte[] whole = folder.read("journal", Integer.MAX_VALUE);
        byte[] parity = folder.read("journal.parity", Integer.MAX_VALUE);
        for (int length = 0; length < whole.length; length++) {
            FaultyFolder disk = new FaultyFolder(new SplittableRandom(length));
            disk.plant("journal", Arrays.copyOf(whole, length));
            disk.plant("journal.parity", parity);
            warnings.clear();
            FileJournal journal = open(disk);
            journal.append(THIRD);
            journal.write();
            assertThat(disk.read("journal.damaged", 1000)).isEqualTo(Arrays.copyOf(whole, length));
            assertThat(open(disk).entries()).containsAll(entries).hasSize(9).endsWith(THIRD);
            assertThat(warnings).hasSize(1);
        }
    }

    @Test
    void a_snapshot_that_is_cut_in_half_keeps_its_first_parts_even_without_parity() throws IOException {
        List<Bytes> entries = fill(20_000);
        folder.plant("journal", folder.read("journal", 50_000));
        folder.delete("journal.parity");
        assertThat(open(folder).entries()).isEqualTo(entries.subList(0, 2));
        assertThat(warnings).singleElement().asString().contains("cut off");
    }

    @Test
    void a_file_that_is_cut_while_it_is_open_counts_as_lost_until_it_gets_a_snapshot() throws IOException {
        FileJournal journal = open(folder);
        journal.append(FIRST);
        journal.write();
        folder.plant("journal", folder.read("journal", 5));
        journal.append(SECOND);
        journal.write();
        assertThat(journal.status().losses()).isEqualTo(1);
        assertThat(journal.status().lost()).isTrue();

        journal.replace(SNAPSHOT);
        journal.write();
        assertThat(journal.status().lost()).isFalse();
        assertThat(open(folder).entries()).containsExactly(SNAPSHOT);
    }

    @Test
    void an_interrupted_group_is_discarded_as_a_whole() throws IOException {
        FileJournal journal = open(folder);
        journal.append(FIRST);
        journal.append(List.of(SECOND, THIRD));
        journal.write();
        folder.plant("journal", folder.read("journal", encode(List.of(FIRST, SECOND)).length));
        folder.delete("journal.parity");
        assertThat(open(folder).entries()).containsExactly(FIRST);
        assertThat(warnings).isEmpty();
    }

    @Test
    void a_second_damaged_file_does_not_replace_the_copy_of_the_first() throws IOException {
        for (String content : List.of("one", "two")) {
            folder.plant("journal", Bytes.utf8(content).toArray());
            FileJournal journal = open(folder);
            journal.entries();
            journal.replace(SNAPSHOT);
            journal.write();
        }
        assertThat(folder.read("journal.damaged", 10)).asString().isEqualTo("one");
        assertThat(folder.read("journal.damaged-2", 10)).asString().isEqualTo("two");
    }

    @Test
    void entries_are_returned_in_order_whether_or_not_they_are_written_yet() throws IOException {
        FileJournal journal = open(folder);
        assertThat(journal.isEmpty()).isTrue();
        journal.append(FIRST);
        journal.write();
        journal.append(SECOND);
        assertThat(journal.entries()).containsExactly(FIRST, SECOND);
        journal.replace(SNAPSHOT);
        journal.append(THIRD);
        assertThat(journal.entries()).containsExactly(SNAPSHOT, THIRD);
        journal.write();
        folder.powerFailure();
        assertThat(open(folder).entries()).containsExactly(SNAPSHOT, THIRD);
    }

    @Test
    void a_power_failure_during_a_replacement_leaves_the_old_content_or_the_new() throws IOException {
        boolean written = false;
        for (int operations = 0; !written; operations++) {
            FaultyFolder disk = new FaultyFolder(new SplittableRandom(operations));
            FileJournal journal = open(disk);
            journal.append(FIRST);
            journal.write();
            journal.replace(SNAPSHOT);
            disk.failAfter(operations);
            try {
                journal.write();
                written = true;
            } catch (IOException crash) {
                assertThat(disk.failed()).isTrue();
            }
            disk.powerFailure();
            assertThat(open(disk).entries()).isIn(List.of(SNAPSHOT), written ? List.of(SNAPSHOT) : List.of(FIRST));
        }
    }

    @Test
    void a_replacement_that_is_requested_during_a_write_removes_the_written_entries() throws IOException {
        FileJournal journal = open(folder);
        journal.append(FIRST);
        folder.beforeNextWrite(() -> journal.replace(SNAPSHOT));
        journal.write();
        journal.write();

        assertThat(open(folder).entries()).containsExactly(SNAPSHOT);
    }

    @Test
    void entries_survive_a_full_disk_and_are_written_once_there_is_space() throws IOException {
        FileJournal journal = open(folder);
        journal.append(FIRST);
        journal.write();
        folder.full(5);
        journal.append(SECOND);
        assertThatIOException().isThrownBy(journal::write);
        folder.full(1 << 20);
        journal.append(THIRD);
        journal.write();
        assertThat(open(folder).entries()).containsExactly(FIRST, SECOND, THIRD);
        assertThat(warnings).isEmpty();
    }

    @Test
    void the_first_entry_is_stored_once_whichever_step_of_its_write_fails() throws IOException {
        boolean failed = true;
        for (int operations = 0; failed; operations++) {
            FaultyFolder disk = new FaultyFolder(new SplittableRandom(operations));
            FileJournal journal = open(disk);
            journal.append(FIRST);
            disk.failAfter(operations);
            try {
                journal.write();
                failed = false;
            } catch (IOException e) {
                assertThat(journal.entries()).containsExactly(FIRST);
            }
            disk.failAfter(Long.MAX_VALUE);
            journal.append(SECOND);
            journal.write();
            disk.powerFailure();
            assertThat(open(disk).entries()).containsExactly(FIRST, SECOND);
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void an_append_that_was_cut_off_at_any_byte_is_discarded_without_a_warning() throws IOException {
        byte[] whole = encode(List.of(FIRST, SECOND));
        for (int length = encode(List.of(FIRST)).length; length < whole.length; length++) {
            folder.plant("journal", Arrays.copyOf(whole, length));
            folder.plant("journal.parity", new byte[0]);
            FileJournal journal = open(folder);
            journal.append(THIRD);
            journal.write();
            assertThat(open(folder).entries()).containsExactly(FIRST, THIRD);
        }
        assertThat(warnings).isEmpty();
    }

    @Test
    void a_flipped_bit_costs_one_entry_and_is_reported() {
        byte[] whole = encode(List.of(FIRST, SECOND, THIRD));
        for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
            byte[] damaged = whole.clone();
            damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            folder.plant("journal", damaged);
            warnings.clear();
            assertThat(open(folder).entries()).hasSize(2).isSubsetOf(FIRST, SECOND, THIRD);
            assertThat(warnings).singleElement().asString().contains("damaged", "2 are intact");
        }
    }

    @Test
    void an_entry_that_follows_damage_and_an_interrupted_append_is_read_again() throws IOException {
        byte[] whole = encode(List.of(FIRST, SECOND, Bytes.utf8("x".repeat(100))));
        whole[Journal.ENTRY_OVERHEAD_BYTES]++;
        for (int length = encode(List.of(FIRST, SECOND)).length; length < whole.length; length++) {
            folder.plant("journal", Arrays.copyOf(whole, length));
            folder.plant("journal.parity", new byte[0]);
            FileJournal journal = open(folder);
            journal.append(THIRD);
            journal.write();
            assertThat(open(folder).entries()).containsExactly(SECOND, THIRD);
        }
    }

    @Test
    void a_damaged_file_is_copied_aside_before_a_snapshot_replaces_it() throws IOException {
        byte[] damaged = encode(List.of(FIRST, SECOND));
        damaged[damaged.length - 1]++;
        folder.plant("journal", damaged);
        FileJournal journal = open(folder);
        assertThat(journal.entries()).containsExactly(FIRST);
        journal.replace(SNAPSHOT);
        journal.write();
        assertThat(folder.read("journal.damaged", 1000)).isEqualTo(damaged);
        assertThat(open(folder).entries()).containsExactly(SNAPSHOT);
    }

    @Test
    void a_journal_without_parity_gets_it_when_it_is_read() throws IOException {
        byte[] old = encode(List.of(FIRST, SECOND));
        folder.plant("journal", old);
        FileJournal journal = open(folder);
        journal.entries();
        journal.write();

        old[14] ^= 1;
        folder.plant("journal", old);
        assertThat(open(folder).entries()).containsExactly(FIRST, SECOND);
    }

    @Test
    void the_next_process_writes_again_what_a_failed_sync_has_left_only_in_the_cache() throws IOException {
        folder.plant("journal", encode(List.of(FIRST)));
        FileJournal failing = open(folder);
        failing.append(SECOND);
        folder.mode(FaultyFolder.Mode.FORCE_FAILS);
        assertThatIOException().isThrownBy(failing::write);
        folder.mode(FaultyFolder.Mode.FINE);

        FileJournal next = open(folder);
        assertThat(next.entries()).containsExactly(FIRST, SECOND);
        next.append(THIRD);
        next.write();
        folder.powerFailure();
        assertThat(open(folder).entries()).containsExactly(FIRST, SECOND, THIRD);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_loss_is_reported_at_each_opening_until_its_marker_is_deleted(boolean removed) throws IOException {
        fill(10_000);
        if (removed) {
            folder.delete("journal");
        } else {
            folder.plant("journal", folder.read("journal", 100));
        }
        FileJournal damaged = open(folder);
        damaged.entries();
        damaged.replace(SNAPSHOT);
        damaged.write();
        folder.powerFailure();
        warnings.clear();

        assertThat(open(folder).entries()).containsExactly(SNAPSHOT);
        assertThat(warnings).singleElement().asString().contains("has lost entries", "journal.incomplete");
        folder.delete("journal.incomplete");
        open(folder).entries();
        assertThat(warnings).hasSize(1);
    }

    @Test
    void a_damaged_file_is_still_copied_aside_after_the_state_folder_was_restored() throws IOException {
        byte[] damaged = encode(List.of(FIRST, SECOND));
        damaged[damaged.length - 1]++;
        folder.plant("journal", damaged);
        FileJournal journal = open(folder);
        assertThat(journal.entries()).containsExactly(FIRST);
        journal.renewed();
        journal.replace(SNAPSHOT);
        journal.write();
        assertThat(folder.read("journal.damaged", 1000)).isEqualTo(damaged);
    }
}
