package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class FolderLocationTest {
    private final UserFolders profile;
    private final Path disk;
    private boolean mounted = true;

    FolderLocationTest(@TempDir Path home) {
        profile = new UserFolders(home.resolve("profile"), home.resolve("profile"));
        disk = home.resolve("disk");
    }

    private FolderLocation location(String below) {
        return new FolderLocation(profile, "record", disk.resolve(below), path -> mounted && path.equals(disk));
    }

    private void use(String below) throws IOException {
        Files.createDirectories(disk.resolve(below));
        location(below).remember(Assertions::fail);
    }

    @ParameterizedTest
    @ValueSource(strings = {"inbox", "."})
    void a_folder_at_an_empty_mount_point_is_refused_until_its_record_is_deleted(String below) throws IOException {
        use(below);
        mounted = false;
        Files.deleteIfExists(disk.resolve("inbox"));
        Path record = profile.data().resolve("record");
        assertThatThrownBy(location(below)::requireDisk)
                .isInstanceOf(PeerException.class)
                .hasMessageContainingAll("is not mounted at " + disk, "delete " + record);
        Files.delete(record);
        assertThatCode(location(below)::requireDisk).doesNotThrowAnyException();
    }

    @Test
    void a_folder_that_was_deleted_from_a_mounted_disk_may_be_created_again() throws IOException {
        use("inbox");
        Files.delete(disk.resolve("inbox"));
        assertThatCode(location("inbox")::requireDisk).doesNotThrowAnyException();
    }

    @Test
    void a_folder_that_was_copied_to_another_disk_stays_usable() throws IOException {
        use("inbox");
        Files.createFile(disk.resolve("inbox/photo.jpg"));
        mounted = false;
        assertThatCode(location("inbox")::requireDisk).doesNotThrowAnyException();
    }

    @Test
    void only_a_known_folder_needs_its_parent() throws IOException {
        use("inbox");
        Files.delete(disk.resolve("inbox"));
        Files.delete(disk);
        assertThatThrownBy(location("inbox")::requireDisk).hasMessageContaining(disk + " is missing");
        assertThatCode(location("other")::requireDisk).doesNotThrowAnyException();
    }
}
