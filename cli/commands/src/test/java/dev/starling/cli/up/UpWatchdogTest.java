package dev.starling.cli.up;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.node.service.Installation;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

final class UpWatchdogTest {
    private final List<Integer> exits = new ArrayList<>();
    private final Path jar;
    private final UpWatchdog watchdog;

    UpWatchdogTest(@TempDir Path folder) throws IOException {
        jar = Files.writeString(folder.resolve("starling.jar"), "first");
        watchdog = new UpWatchdog(new Installation(folder), new ByteArrayOutputStream(), exits::add);
    }

    private void run(int seconds, boolean stopping) {
        for (int i = 0; i < seconds; i++) {
            watchdog.check(stopping, Duration.ofSeconds(5));
        }
    }

    @Test
    void a_copy_of_the_same_jar_changes_nothing() throws IOException {
        Files.setLastModifiedTime(Files.writeString(jar, "first"), FileTime.fromMillis(0));
        run(60, false);
        assertThat(watchdog.problem()).isEmpty();
        assertThat(exits).isEmpty();
    }

    @Test
    void a_replaced_jar_is_reported_and_the_process_continues() throws IOException {
        Files.move(Files.writeString(jar.resolveSibling("new"), "second"), jar, StandardCopyOption.REPLACE_EXISTING);
        run(60, false);
        assertThat(watchdog.problem().orElseThrow()).contains("upgraded");
        assertThat(exits).isEmpty();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows does not let a program overwrite a jar that is in use")
    void an_overwritten_jar_ends_the_process() throws IOException {
        Files.setLastModifiedTime(Files.writeString(jar, "other"), FileTime.fromMillis(0));
        run(6, false);
        assertThat(exits).containsExactly(1);
    }

    @Test
    void a_shutdown_ends_twenty_seconds_after_its_drain_at_the_latest() {
        run(25, true);
        assertThat(exits).isEmpty();
        run(1, true);
        assertThat(exits).containsExactly(143);
    }
}
