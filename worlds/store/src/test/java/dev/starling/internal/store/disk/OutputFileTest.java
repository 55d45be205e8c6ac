package dev.starling.internal.store.disk;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.core.Bytes;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.store.state.KeyFile;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a name stands for stays what it is when something is written there. */
@DisabledOnOs(OS.WINDOWS)
class OutputFileTest {
    private static final byte[] NEW = "new".getBytes(UTF_8);
    private static final Identity IDENTITY = Identity.ofSeed(Bytes.wrap(new byte[32]));

    @TempDir
    Path folder;

    private Path old(String name, String mode) throws IOException {
        Path file = Files.writeString(folder.resolve(name), "old");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    }

    private static String mode(Path file) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(file));
    }

    private Path link(String name, String to) throws IOException {
        return Files.createSymbolicLink(folder.resolve(name), Path.of(to));
    }

    private Path pipe() throws IOException, InterruptedException {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        return pipe;
    }

    private static CompletableFuture<String> reading(Path pipe) {
        return CompletableFuture.supplyAsync(() -> {
            try {
                return Files.readString(pipe);
            } catch (IOException e) {
                return e.toString();
            }
        });
    }

    @Test
    void a_file_keeps_its_mode_and_no_other_file_is_touched() throws IOException {
        Path file = old("a", "rw-rw-r--");
        Path neighbour = old("a.new", "rw-r--r--");
        OutputFile.replace(file, NEW);
        assertThat(file).hasContent("new");
        assertThat(mode(file)).isEqualTo("rw-rw-r--");
        assertThat(neighbour).hasContent("old");
        try (Stream<Path> all = Files.list(folder)) {
            assertThat(all).containsExactlyInAnyOrder(file, neighbour);
        }
    }

    @Test
    void a_link_stays_and_its_target_is_written() throws IOException {
        Path file = old("a", "rw-r-----");
        Path link = link("link", "second");
        link("second", "a");
        OutputFile.replace(link, NEW);
        assertThat(link).isSymbolicLink().hasContent("new");
        assertThat(mode(file)).isEqualTo("rw-r-----");
        OutputFile.replace(link("early", "not-yet"), NEW);
        assertThat(folder.resolve("not-yet")).isRegularFile().hasContent("new");
    }

    @Test
    void a_link_to_itself_and_a_folder_are_refused_with_the_reason() throws IOException {
        Path loop = link("loop", "loop");
        assertThatExceptionOfType(FileSystemException.class)
                .isThrownBy(() -> OutputFile.replace(loop, NEW))
                .withMessageContaining("a link that leads to itself");
        assertThatExceptionOfType(FileSystemException.class)
                .isThrownBy(() -> OutputFile.replace(folder, NEW))
                .withMessageContaining("it is a folder; name a file in it");
    }

    @Test
    void a_pipe_gets_what_is_written_and_stays() throws Exception {
        Path pipe = pipe();
        CompletableFuture<String> read = reading(pipe);
        OutputFile.replace(pipe, NEW);
        assertThat(read.get(30, TimeUnit.SECONDS)).isEqualTo("new");
        assertThat(StagedFile.isPipeOrDevice(pipe)).isTrue();
    }

    @Test
    void a_key_goes_into_a_pipe_unforced_since_nothing_is_lost() throws Exception {
        Path pipe = pipe();
        CompletableFuture<String> read = reading(pipe);
        KeyFile.write(pipe, IDENTITY, KeyFormat.PEM, false);
        assertThat(read.get(30, TimeUnit.SECONDS)).startsWith("-----BEGIN PRIVATE KEY-----");
        assertThat(StagedFile.isPipeOrDevice(pipe)).isTrue();
    }

    @Test
    void a_key_in_the_place_of_another_file_is_its_owners_alone() throws IOException {
        Path file = old("a", "rw-r--r--");
        Path link = link("link", "a");
        KeyFile.write(link, IDENTITY, KeyFormat.IDENTITY, true);
        assertThat(link).isSymbolicLink();
        assertThat(mode(file)).isEqualTo("rw-------");
        assertThat(KeyFile.read(link, false)).isEqualTo(IDENTITY);
    }
}
