package dev.starling.internal.store.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.identity.Identity;
import dev.starling.internal.srp.SrpPacket;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Somebody removes a state folder while its peer runs. */
class RemovedFolderTest {
    @TempDir
    Path temp;

    private final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();

    private static void remove(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        }
    }

    private static boolean durable(FolderStore store, SrpPacket packet) throws InterruptedException {
        BlockingQueue<Boolean> answers = new LinkedBlockingQueue<>();
        store.put(packet);
        store.whenDurable(answers::add);
        return Boolean.TRUE.equals(answers.poll(20, TimeUnit.SECONDS));
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows may refuse to remove a folder with open files.")
    void the_next_life_is_the_same_peer_and_keeps_what_was_stored_since() throws Exception {
        Path folder = temp.resolve("state");
        Identity identity;
        try (FolderState state = FolderState.open(folder, warnings::add)) {
            identity = state.identity();
            FolderStore store = state.store(warnings::add);
            assertThat(durable(store, Packets.of("before"))).isTrue();
            remove(folder);
            assertThat(durable(store, Packets.of("after"))).isTrue();
            assertThat(durable(store, Packets.of("later"))).isTrue();
            assertThat(warnings).hasSize(1);
            assertThat(warnings.peek()).contains("was removed while its peer was running", "with the same secret key");
            assertThat(folder.resolve("lock")).exists();
        }
        try (FolderState state = FolderState.open(folder, warnings::add)) {
            assertThat(state.identity().publicKey()).isEqualTo(identity.publicKey());
            assertThat(state.store(warnings::add).load().packets())
                    .containsExactlyElementsOf(List.of(Packets.of("after"), Packets.of("later")));
        }
        assertThat(warnings).hasSize(1);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows may refuse to remove a folder with open files.")
    void a_peer_that_has_nothing_to_write_leaves_its_key_when_it_ends() throws Exception {
        Path folder = temp.resolve("state");
        Identity identity;
        try (FolderState state = FolderState.open(folder, warnings::add)) {
            identity = state.identity();
            FolderStore store = state.store(warnings::add);
            assertThat(durable(store, Packets.of("before"))).isTrue();
            remove(folder);
        }
        try (FolderState state = FolderState.open(folder, warnings::add)) {
            assertThat(state.identity().publicKey()).isEqualTo(identity.publicKey());
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows may refuse to remove a folder with open files.")
    void a_new_folder_of_the_same_name_is_held_by_the_peer_that_runs() throws Exception {
        Path folder = temp.resolve("state");
        try (FolderState state = FolderState.open(folder, warnings::add)) {
            state.identity();
            FolderStore store = state.store(warnings::add);
            remove(folder);
            assertThat(durable(store, Packets.of("after"))).isTrue();
            assertThatExceptionOfType(PeerException.class)
                    .isThrownBy(() -> FolderState.open(folder, warning -> {}))
                    .withMessageContaining("in use by this process already");
        }
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "The second disk is /dev/shm.")
    void a_folder_whose_disk_has_gone_is_not_created_on_another_disk() throws Exception {
        Path disk = Files.createTempDirectory(Path.of("/dev/shm"), "starling");
        Path mountPoint = Files.createSymbolicLink(temp.resolve("mounted"), disk);
        try (FolderState state = FolderState.open(mountPoint.resolve("state"), warnings::add)) {
            state.identity();
            FolderStore store = state.store(warnings::add);
            assertThat(durable(store, Packets.of("before"))).isTrue();
            remove(disk.resolve("state"));
            Files.delete(mountPoint);
            Files.createDirectory(mountPoint);
            assertThat(durable(store, Packets.of("after"))).isFalse();
        } finally {
            remove(disk);
        }
        assertThat(mountPoint).isEmptyDirectory();
        assertThat(warnings).anyMatch(warning -> warning.contains("no longer mounted"));
    }
}
