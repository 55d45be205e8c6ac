package dev.starling.internal.torrent.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.transfer.disk.ChangeDetector;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Files that somebody has and gives to others. */
class GivenPartTest {
    @TempDir
    private Path folder;

    private Path film;
    private final Listing listing = Listing.file("film", 4, 0, 0);

    @BeforeEach
    void write() throws IOException {
        film = folder.resolve("film");
        Files.write(film, new byte[] {1, 2, 3, 4});
        Files.setLastModifiedTime(film, FileTime.fromMillis(1_000));
    }

    @Test
    void they_are_read_and_never_written() throws IOException {
        try (Store.Part part = SeededFiles.of(film, listing, 3)) {
            assertThat(part.present().cardinality()).isEqualTo(3);
            byte[] read = new byte[4];
            part.read(1, read, 0, 3);
            assertThat(read).containsExactly(2, 3, 4, 0);
            assertThatThrownBy(() -> part.write(0, read, 0, 4)).isInstanceOf(PeerException.class);
        }
        assertThat(film).hasBinaryContent(new byte[] {1, 2, 3, 4});
    }

    @Test
    void one_of_another_length_is_not_taken() {
        assertThatThrownBy(() -> SeededFiles.of(film, Listing.file("film", 5, 0, 0), 1))
                .hasMessage(film + " has 4 bytes, not 5 as the torrent says; use an unchanged copy");
    }

    @Test
    void what_changes_meanwhile_is_given_to_nobody() throws IOException {
        AtomicLong nowNs = new AtomicLong();
        ChangeDetector unchanged = new ChangeDetector(List.of(film), nowNs::get);
        unchanged.check(film);
        Files.write(film, new byte[] {1, 2, 3, 5});
        Files.setLastModifiedTime(film, FileTime.fromMillis(2_000));
        nowNs.set(1_000_000_000);
        assertThatThrownBy(() -> unchanged.check(film))
                .hasMessage(film + " has changed since it was first read; start again when it no longer changes");
        Files.delete(film);
        assertThatThrownBy(() -> unchanged.check(film)).hasMessageStartingWith("cannot read " + film);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void a_file_whose_name_is_no_text_is_found_by_the_name_under_which_it_was_listed() throws IOException {
        Path old = Files.createDirectory(folder.resolve("old"));
        Files.writeString(Path.of(URI.create(old.toUri() + "caf%E9")), "hot");
        try (LocalContents contents = LocalContents.of(old);
                Store.Part part = SeededFiles.of(old, contents.listing(), 1)) {
            byte[] read = new byte[3];
            part.read(0, read, 0, 3);
            assertThat(read).asString().isEqualTo("hot");
        }
    }
}
