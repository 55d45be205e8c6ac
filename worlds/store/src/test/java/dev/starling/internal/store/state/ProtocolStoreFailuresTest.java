package dev.starling.internal.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.AtomicFile;
import dev.starling.internal.host.store.FileJournal;
import dev.starling.internal.host.store.LateLoad;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A protocol's store and its journal on a disk that fails. */
class ProtocolStoreFailuresTest {
    private static final Bytes FIRST = Bytes.utf8("first");
    private static final Bytes SECOND = Bytes.utf8("second");

    private final FaultyFolder folder = new FaultyFolder(new SplittableRandom(1));
    private final List<String> warnings = new ArrayList<>();

    private FolderProtocolStore open() {
        FolderProtocolStore store = new FolderProtocolStore(folder, () -> {});
        store.read(warnings::add);
        return store;
    }

    private FileJournal journal() {
        return new FileJournal(folder, () -> {}, warnings::add);
    }

    private FileJournal journalWith(Bytes entry) throws IOException {
        FileJournal journal = journal();
        assertThat(journal.append(entry)).isTrue();
        journal.write();
        return journal;
    }

    @Test
    void entries_that_could_not_be_read_survive_a_snapshot_and_can_be_read_later() throws Exception {
        journalWith(FIRST);
        folder.mode(FaultyFolder.Mode.NO_DESCRIPTORS);
        FileJournal journal = journal();
        assertThat(journal.entries()).isEmpty();
        assertThat(journal.isEmpty()).isFalse();
        assertThat(journal.status().unread()).isTrue();
        List<Bytes> late = new ArrayList<>();
        LateLoad<List<Bytes>> receiver = (entries, merged) -> {
            late.addAll(entries);
            merged.run();
        };
        journal.retryRead(receiver);
        assertThat(journal.status().unread()).isTrue();
        assertThat(warnings).singleElement().asString().contains("cannot read /faulty/journal");

        folder.mode(FaultyFolder.Mode.FINE);
        journal.replace(SECOND);
        journal.write();
        journal.retryRead(receiver);
        assertThat(late).containsExactly(FIRST, SECOND);
        assertThat(AnotherThread.call(journal::status).unread()).isFalse();
    }

    @Test
    void a_journal_whose_folder_was_removed_refuses_entries_until_it_gets_a_snapshot() throws Exception {
        FileJournal journal = journalWith(FIRST);
        folder.delete("journal");
        journal.renewed();
        assertThat(AnotherThread.call(journal::status).lost()).isTrue();
        assertThat(journal.append(SECOND)).isFalse();
        journal.replace(FIRST);
        assertThat(journal.append(SECOND)).isTrue();
        journal.write();
        assertThat(journal().entries()).containsExactly(FIRST, SECOND);
    }

    @Test
    void a_store_that_cannot_be_read_is_incomplete_and_loses_no_stored_record() throws IOException {
        FolderProtocolStore store = open();
        store.add(FIRST);
        store.write();
        folder.mode(FaultyFolder.Mode.NO_DESCRIPTORS);
        FolderProtocolStore unread = open();
        assertThat(unread.isIncomplete()).isTrue();
        assertThat(warnings).singleElement().asString().contains("cannot read /faulty");

        folder.mode(FaultyFolder.Mode.FINE);
        unread.add(SECOND);
        unread.write();
        assertThat(open().records()).containsExactly(FIRST, SECOND);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_blob_that_is_damaged_or_of_a_later_version_is_moved_aside(boolean validChecksum) {
        byte[] content = Bytes.utf8("starling shelf 2\nblob").toArray();
        byte[] file = Bytes.concat(
                        Bytes.wrap(content),
                        Bytes.wrap(AtomicFile.checksumLine(content, validChecksum ? content.length : 1)))
                .toArray();
        folder.plant("whole", file);
        assertThat(open().readBlob()).isEqualTo(Bytes.EMPTY);
        assertThat(folder.content("whole.damaged")).isEqualTo(file);
        assertThat(warnings).singleElement().asString().contains(validChecksum ? "version" : "checksum");
    }

    @Test
    void the_warning_says_so_if_a_damaged_blob_cannot_be_moved_aside() {
        folder.plant("whole", new byte[40]);
        folder.mode(FaultyFolder.Mode.READ_ONLY);
        assertThat(open().readBlob()).isEqualTo(Bytes.EMPTY);
        assertThat(warnings).singleElement().asString().contains("it stays where it is (Read-only file system");
    }

    @Test
    void an_empty_store_that_cannot_be_removed_is_reported() throws IOException {
        FolderProtocolStore store = open();
        store.writeBlob(Bytes.EMPTY);
        store.write();
        folder.mode(FaultyFolder.Mode.READ_ONLY);
        store.release(warnings::add);
        assertThat(warnings).singleElement().asString().contains("cannot remove /faulty");
    }

    @Test
    void any_thread_can_use_a_store_and_closing_it_leaves_no_file_open() throws Exception {
        FolderProtocolStore store = open();
        store.add(FIRST);
        assertThat(store.isWaiting()).isTrue();
        store.write();
        assertThat(AnotherThread.call(store::isWaiting)).isFalse();
        store.close();
        assertThat(folder.openFiles()).isZero();
    }

    @Test
    void the_deletion_of_a_journal_is_synced_again_after_a_failure() throws IOException {
        for (int round = 0; round < 16; round++) {
            FileJournal journal = journalWith(FIRST);
            journal.replace(Bytes.EMPTY);
            folder.mode(FaultyFolder.Mode.FORCE_FAILS);
            assertThatThrownBy(journal::write).isInstanceOf(IOException.class);
            folder.mode(FaultyFolder.Mode.FINE);
            journal.write();
            folder.powerFailure();
            assertThat(journal().entries()).isEmpty();
        }
    }
}
