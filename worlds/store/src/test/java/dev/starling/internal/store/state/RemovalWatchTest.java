package dev.starling.internal.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.internal.host.store.AtomicFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** After a restoration, a state folder notices which of its files the rest of the removal deletes. */
final class RemovalWatchTest {
    private final DiskFolder folder;
    private final RemovalWatch watch;

    RemovalWatchTest(@TempDir Path temp) {
        DiskFolder state = new DiskFolder(temp);
        folder = state.resolve("shelf");
        watch = state.watch();
        watch.start(0);
    }

    private void write(String name) throws IOException {
        new AtomicFile(folder, name).replace(new byte[] {1});
    }

    private void removeFromOutside(String name) throws IOException {
        Files.delete(folder.root().resolve(name));
    }

    @Test
    void a_file_that_the_peer_has_written_is_missed() throws IOException {
        write("whole");
        removeFromOutside("whole");

        assertThat(watch.hasMissingFile(1)).isTrue();
    }

    @Test
    void a_file_that_the_peer_has_only_read_is_missed() throws IOException {
        write("journal");
        watch.start(1);
        assertThat(folder.read("journal", 1)).hasSize(1);
        removeFromOutside("journal");

        assertThat(watch.hasMissingFile(2)).isTrue();
    }

    @Test
    void files_that_the_peer_has_renamed_or_deleted_are_not_missed() throws IOException {
        write("renamed");
        write("deleted");
        folder.delete("deleted");

        assertThat(watch.hasMissingFile(1)).isFalse();
    }

    @Test
    void an_append_does_not_create_a_removed_file_again() throws IOException {
        folder.open("journal").close();
        removeFromOutside("journal");

        assertThatExceptionOfType(NoSuchFileException.class).isThrownBy(() -> folder.openExisting("journal"));
        assertThat(watch.hasMissingFile(1)).isTrue();
    }

    @Test
    void a_file_that_an_append_has_missed_is_no_loss_if_it_returns() throws IOException {
        write("journal");
        assertThat(watch.hasMissingFile(RemovalWatch.DURATION_NS)).isFalse();
        Path journal = folder.root().resolve("journal");
        Path away = Files.move(journal, journal.resolveSibling("away"));
        assertThatExceptionOfType(NoSuchFileException.class).isThrownBy(() -> folder.openExisting("journal"));
        assertThat(watch.hasMissingFile(RemovalWatch.DURATION_NS)).isTrue();

        Files.move(away, journal);

        assertThat(watch.hasMissingFile(RemovalWatch.DURATION_NS)).isFalse();
    }

    @Test
    void a_loss_is_found_although_the_first_check_comes_after_the_period() throws IOException {
        write("whole");
        removeFromOutside("whole");

        assertThat(watch.hasMissingFile(2 * RemovalWatch.DURATION_NS)).isTrue();
    }

    @Test
    void the_checks_end_after_a_period_without_a_loss() throws IOException {
        write("whole");
        assertThat(watch.hasMissingFile(RemovalWatch.DURATION_NS)).isFalse();
        removeFromOutside("whole");

        assertThat(watch.hasMissingFile(RemovalWatch.DURATION_NS + 1)).isFalse();
    }
}
