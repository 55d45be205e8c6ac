package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.Qlog;
import dev.starling.internal.store.disk.OwnerOnly;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class QuicLogFilesTest {
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path folder;

    @Test
    void the_key_log_warns_and_only_its_owner_can_read_it() throws IOException {
        Path path = folder.resolve("keys");
        try (KeyLogFile log = KeyLogFile.open(path.toString(), warnings::add).orElseThrow()) {
            log.accept("LINE");
        }
        assertThat(path).hasContent("LINE\n");
        assertThat(warnings).singleElement().asString().contains("STARLING_KEY_LOG", path.toString(), "decrypt");
        if (OwnerOnly.isPosix(path)) {
            assertThat(Files.getPosixFilePermissions(path)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        }
    }

    @Test
    @EnabledOnOs({OS.LINUX, OS.MAC})
    void a_key_log_that_others_can_read_is_refused() throws IOException {
        Path path = Files.createFile(folder.resolve("keys"));
        Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(KeyLogFile.open(path.toString(), warnings::add)).isEmpty();
        assertThat(warnings).singleElement().asString().contains("other users can read");
    }

    @Test
    void a_place_that_cannot_be_written_causes_one_warning() throws IOException {
        String below = Files.createFile(folder.resolve("file")).resolve("below").toString();
        assertThat(KeyLogFile.open(below, warnings::add)).isEmpty();
        QlogFiles files = new QlogFiles(below, 1, 1 << 20, warnings::add);
        assertThat(files.open(Bytes.utf8("a"), true)).isNull();
        assertThat(files.open(Bytes.utf8("b"), true)).isNull();
        assertThat(warnings)
                .hasSize(2)
                .allMatch(warning -> warning.startsWith("cannot write") && warning.contains(below));
    }

    @Test
    void qlog_files_are_limited_in_number_and_size() {
        QlogFiles files = new QlogFiles(folder.resolve("new").toString(), 1, 1 << 20, warnings::add);
        Qlog.Sink first = files.open(Bytes.utf8("a"), true);
        first.write("{}");
        first.flush();
        assertThat(folder.resolve("new/61_client.sqlog")).hasContent("\u001e{}\n");
        assertThat(files.open(Bytes.utf8("b"), false)).isNull();
        first.close();
        Qlog.Sink second = files.open(Bytes.utf8("c"), false);
        second.write("x".repeat(1 << 20));
        second.close();
        assertThat(folder.resolve("new/63_server.sqlog")).isEmptyFile();
        assertThat(files.open(Bytes.utf8("d"), false)).isNull();
        assertThat(warnings).hasSize(2);
    }
}
