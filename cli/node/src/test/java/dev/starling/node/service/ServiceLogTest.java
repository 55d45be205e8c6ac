package dev.starling.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ServiceLogTest {
    @Test
    void a_full_log_moves_aside_and_a_new_process_appends(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("up.log");
        new ServiceLog(file).write(new byte[ServiceLog.BYTES_MAX]);
        new ServiceLog(file).write('a');
        new ServiceLog(file).write('b');
        assertThat(file).content().matches("[^ ]+Z a[^ ]+Z b");
        assertThat(folder.resolve("up.log.1")).binaryContent().hasSizeGreaterThan(ServiceLog.BYTES_MAX);
    }

    @Test
    void what_could_not_be_written_is_reported_once(@TempDir Path folder) throws IOException {
        Path file = folder.resolve("missing/up.log");
        ServiceLog log = new ServiceLog(file);
        log.write(new byte[5]);
        Files.createDirectory(folder.resolve("missing"));
        log.write('a');
        log.write('b');
        assertThat(file).content().matches("5 bytes could not be written to this log\n[^ ]+Z ab");
        assertThat(ServiceLog.lastLine(file).orElseThrow()).endsWith(" ab");
    }
}
