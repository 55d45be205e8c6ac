package dev.starling.internal.store.state;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalProtocolStore;
import dev.starling.internal.host.store.Journal;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** A state folder that is locked by another user of it, or whose permissions are wrong. */
@DisabledOnOs(OS.WINDOWS)
class FolderStateFailuresTest {
    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
    private final Path top;
    private final Path folder;

    FolderStateFailuresTest(@TempDir Path top) {
        this.top = top;
        folder = top.resolve("state");
    }

    private FolderState open() {
        return FolderState.open(folder, warnings::add);
    }

    private static boolean commit(FolderStore store) throws Exception {
        CompletableFuture<Boolean> durable = new CompletableFuture<>();
        store.whenDurable(durable::complete);
        return durable.get(20, TimeUnit.SECONDS);
    }

    private FileChannel lockFile() throws IOException {
        return FileChannel.open(Files.createDirectories(folder).resolve("lock"), CREATE, WRITE);
    }

    private static void chmod(Path path, String mode) throws IOException {
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
    }

    @Test
    void a_locked_folder_is_refused_and_can_be_opened_once_it_is_released() throws IOException {
        try (FileChannel other = lockFile()) {
            assertThat(other.lock().isValid()).isTrue();
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(this::open)
                    .withMessageContaining("is in use");
        }
        open().close();
    }

    @Test
    void a_store_does_not_write_to_a_replaced_folder_that_another_peer_has_locked() throws Exception {
        try (FolderState state = open()) {
            FolderStore store = state.store(warnings::add);
            assertThat(commit(store)).isTrue();
            FileTrees.delete(folder);
            try (FileChannel other = lockFile()) {
                assertThat(other.lock().isValid()).isTrue();
                store.put(Packets.of("a"));
                assertThat(commit(store)).isFalse();
                assertThat(warnings).singleElement().asString().contains("is in use");
                assertThat(folder.resolve("packets")).doesNotExist();
            }
        }
    }

    @Test
    void a_store_that_started_without_a_lock_does_not_write_after_another_peer_has_taken_it() throws Exception {
        Path obstacle = Files.createDirectories(folder.resolve("lock"));
        try (FolderState unlocked = open()) {
            Files.delete(obstacle);
            try (FolderState holder = open()) {
                FolderStore store = unlocked.store(warnings::add);
                store.put(Packets.of("a"));
                assertThat(commit(store)).isFalse();
                assertThat(holder.path().resolve("packets")).doesNotExist();
            }
        }
    }

    @Test
    void a_journal_in_an_intact_folder_accepts_entries_after_each_commit() throws Exception {
        try (FolderState state = open()) {
            FolderStore store = state.store(warnings::add);
            Journal journal =
                    InternalProtocolStore.of(store.protocolStore("notes")).journal();
            for (int entry = 0; entry < 3; entry++) {
                assertThat(journal.append(Bytes.utf8("entry " + entry))).isTrue();
                assertThat(commit(store)).isTrue();
            }
            assertThat(journal.entries()).hasSize(3);
        }
    }

    @Test
    void another_thread_can_reopen_a_store_that_was_closed() throws Exception {
        try (FolderState state = open()) {
            state.store(warnings::add).close();
            assertThat(commit(AnotherThread.call(() -> state.store(warnings::add))))
                    .isTrue();
        }
    }

    @Test
    void the_advice_for_a_folder_that_cannot_be_created_is_not_to_change_an_owner() throws IOException {
        chmod(top, "r-x------");
        assumeFalse(Files.isWritable(top), "file permissions do not apply to this user");
        try (FolderState state = open()) {
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(state::identity)
                    .withMessageContaining("sudo install -d")
                    .withMessageNotContaining("chown");
        }
    }

    @Test
    void a_key_that_cannot_be_read_is_not_replaced_by_a_temporary_one() throws IOException {
        try (FolderState state = open()) {
            state.identity();
        }
        chmod(folder.resolve("identity"), "---------");
        assumeFalse(Files.isReadable(folder.resolve("identity")), "file permissions do not apply to this user");
        try (FolderState state = open()) {
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(state::identity)
                    .withMessageContainingAll("cannot read the secret key", "chown");
        }
    }
}
