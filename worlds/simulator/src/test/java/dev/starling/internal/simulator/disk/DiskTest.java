package dev.starling.internal.simulator.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class DiskTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    private interface Step {
        void run(SimulatedHost host, Path file) throws IOException;
    }

    /** Returns the contents that a file with the durable content "old" can have after a program has run and the host has stopped. */
    private static Set<String> outcomes(Step program, Duration wait, Consumer<SimulatedHost> stop) throws IOException {
        Set<String> outcomes = new TreeSet<>();
        for (int seed = 0; seed < 100; seed++) {
            try (SimulatedWorld world = SimulatedWorld.seeded(seed)) {
                SimulatedHost host = world.newHost("host");
                Path file = host.folder().resolve("file");
                force(Files.writeString(file, "old"));
                host.spawn("program", () -> {
                    try {
                        program.run(host, file);
                    } catch (IOException e) {
                        outcomes.add(String.valueOf(e.getMessage()));
                    }
                });
                world.run(wait);
                stop.accept(host);
                outcomes.add(Files.exists(file) ? Files.readString(file) : "missing");
            }
        }
        return outcomes;
    }

    private static Set<String> afterPowerCut(Step program) throws IOException {
        return outcomes(program, SECOND, SimulatedHost::crash);
    }

    private static Path force(Path path) throws IOException {
        try (FileChannel channel = FileChannel.open(path)) {
            channel.force(true);
        }
        return path;
    }

    private static Path temporary(Path file) throws IOException {
        return Files.writeString(file.resolveSibling("new"), "new");
    }

    @Test
    void a_power_cut_keeps_tears_or_loses_a_write_that_was_not_synced() throws IOException {
        assertThat(afterPowerCut((host, file) -> Files.writeString(file, "new")))
                .containsOnly("old", "", "n", "ne", "new");
    }

    @Test
    void a_write_survives_after_a_sync_after_writeback_and_after_a_kill() throws IOException {
        Step write = (host, file) -> Files.writeString(file, "new");
        assertThat(afterPowerCut((host, file) -> force(Files.writeString(file, "new"))))
                .containsOnly("new");
        assertThat(outcomes(write, Duration.ofSeconds(30), SimulatedHost::crash))
                .containsOnly("new");
        assertThat(outcomes(write, SECOND, SimulatedHost::kill)).containsOnly("new");
    }

    @Test
    void a_replacement_needs_a_synced_file_an_atomic_move_and_a_synced_folder() throws IOException {
        assertThat(afterPowerCut((host, file) -> Files.move(temporary(file), file, StandardCopyOption.ATOMIC_MOVE)))
                .contains("");
        assertThat(afterPowerCut(
                        (host, file) -> Files.move(force(temporary(file)), file, StandardCopyOption.REPLACE_EXISTING)))
                .contains("missing");
        assertThat(afterPowerCut(
                        (host, file) -> Files.move(force(temporary(file)), file, StandardCopyOption.ATOMIC_MOVE)))
                .containsOnly("old", "new");
        assertThat(afterPowerCut((host, file) -> {
                    Files.move(force(temporary(file)), file, StandardCopyOption.ATOMIC_MOVE);
                    force(host.folder());
                }))
                .containsOnly("new");
    }

    @Test
    void a_crash_can_fall_between_two_operations_and_finally_blocks_then_cannot_change_the_disk() throws IOException {
        assertThat(afterPowerCut((host, file) -> {
                    host.crashDuringWrite(1, SECOND, () -> {});
                    try {
                        force(Files.writeString(file, "new"));
                    } finally {
                        Files.delete(file);
                    }
                }))
                .containsOnly("old", "", "/dev/null/<simulated>/data/file: The process has crashed");
    }

    @Test
    void an_unordered_disk_needs_a_sync_of_the_very_folder_that_has_changed() throws IOException {
        Step recreate = (host, file) -> {
            Files.delete(file);
            force(Files.writeString(file, "new"));
            Path other = Files.createDirectory(file.resolveSibling("other"));
            Files.createFile(other.resolve("entry"));
            force(other);
        };
        Step unordered = (host, file) -> {
            host.reorderDisk();
            recreate.run(host, file);
        };
        assertThat(afterPowerCut(recreate)).containsOnly("new");
        assertThat(afterPowerCut(unordered)).containsOnly("old", "missing", "new");
        assertThat(afterPowerCut((host, file) -> {
                    unordered.run(host, file);
                    force(host.folder());
                }))
                .containsOnly("new");
    }

    @Test
    void a_rename_stays_atomic_on_an_unordered_disk() throws IOException {
        assertThat(afterPowerCut((host, file) -> {
                    host.reorderDisk();
                    Files.move(force(temporary(file)), file, StandardCopyOption.ATOMIC_MOVE);
                }))
                .containsOnly("old", "new");
    }

    /** Returns the sets of files that a power cut can leave on an unordered disk, which begins with "a/1", "a/2" and two empty folders. */
    private static Set<String> layouts(String... commands) throws IOException {
        Set<String> layouts = new TreeSet<>();
        for (int seed = 0; seed < 50; seed++) {
            try (SimulatedWorld world = SimulatedWorld.seeded(seed)) {
                SimulatedHost host = world.newHost("host");
                Path home = host.folder();
                for (String folder : List.of("a", "b", "c")) {
                    Files.createDirectory(home.resolve(folder));
                }
                force(Files.writeString(home.resolve("a/1"), "x"));
                force(Files.writeString(home.resolve("a/2"), "y"));
                host.reorderDisk();
                for (String command : commands) {
                    String[] words = command.split(" ", -1);
                    switch (words[0]) {
                        case "move" ->
                            Files.move(home.resolve(words[1]), home.resolve(words[2]), StandardCopyOption.ATOMIC_MOVE);
                        case "delete" -> Files.delete(home.resolve(words[1]));
                        case "sync" -> force(home.resolve(words[1]));
                        case "wait" -> world.run(Duration.ofSeconds(Long.parseLong(words[1])));
                        default -> throw new IllegalArgumentException(command);
                    }
                }
                host.crash();
                List<String> files = new ArrayList<>();
                for (String name : List.of("a/1", "a/2", "b/1", "c/1")) {
                    if (Files.exists(home.resolve(name))) {
                        files.add(name + "=" + Files.readString(home.resolve(name)));
                    }
                }
                layouts.add(String.join(" ", files));
            }
        }
        return layouts;
    }

    @Test
    void an_unordered_disk_keeps_the_order_of_changes_only_if_they_share_a_name() throws IOException {
        assertThat(layouts("delete a/1", "delete a/2")).containsOnly("a/1=x a/2=y", "a/1=x", "a/2=y", "");
        assertThat(layouts("delete a/2", "move a/1 a/2")).containsOnly("a/1=x a/2=y", "a/1=x", "a/2=x");
        assertThat(layouts("move a/1 b/1", "move b/1 c/1")).containsOnly("a/1=x a/2=y", "a/2=y b/1=x", "a/2=y c/1=x");
        assertThat(layouts("move a/1 b/1", "move a/2 a/1")).containsOnly("a/1=x a/2=y", "a/2=y b/1=x", "a/1=y b/1=x");
    }

    @Test
    void a_sync_on_an_unordered_disk_covers_the_changes_that_its_folder_depends_on_and_no_others() throws IOException {
        assertThat(layouts("move a/1 a/2", "move a/2 b/1", "move b/1 c/1", "sync c"))
                .containsOnly("c/1=x");
        assertThat(layouts("move a/1 b/1", "sync a")).containsOnly("a/2=y b/1=x");
        assertThat(layouts("delete a/2", "move a/1 b/1", "sync b")).containsOnly("a/2=y b/1=x", "b/1=x");
    }

    @Test
    void an_unordered_disk_writes_its_folders_back_after_thirty_seconds() throws IOException {
        assertThat(layouts("delete a/1", "wait 1", "delete a/2", "wait 29")).containsOnly("a/2=y", "");
    }

    @Test
    void a_deleted_folder_can_take_a_file_with_it_whose_move_was_not_synced() throws IOException {
        assertThat(layouts("delete a/2", "move a/1 b/1", "delete a", "sync .")).containsOnly("b/1=x", "");
        assertThat(layouts("delete a/2", "move a/1 b/1", "sync b", "delete a", "sync ."))
                .containsOnly("b/1=x");
    }

    @Test
    void a_full_disk_takes_only_what_fits_into_the_last_block() throws IOException {
        Step append = (host, file) -> {
            host.fillDisk(SECOND);
            Files.writeString(file, "x".repeat(5000), StandardOpenOption.APPEND);
        };
        assertThat(outcomes(append, SECOND, SimulatedHost::kill))
                .containsOnly("old" + "x".repeat(4093), "/dev/null/<simulated>/data/file: No space left on device");
    }

    @Test
    void a_repeated_sync_succeeds_without_the_data_of_the_one_that_failed() throws IOException {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            SimulatedHost host = world.newHost("host");
            Path file = force(Files.writeString(host.folder().resolve("file"), "old"));
            host.spawn(
                    "program",
                    () -> assertThatNoException().isThrownBy(() -> {
                        Files.writeString(file, "er", StandardOpenOption.APPEND);
                        try (FileChannel channel = FileChannel.open(file)) {
                            host.failDisk(1, Duration.ofMillis(1));
                            assertThatIOException().isThrownBy(() -> channel.force(true));
                            world.sleep(Duration.ofMillis(2));
                            channel.force(true);
                        }
                    }));
            world.run(SECOND);
            assertThat(Files.readString(file)).isEqualTo("older");
            host.crash();
            assertThat(Files.readString(file)).isEqualTo("old");
        }
    }

    @Test
    void a_failing_disk_reports_errors_and_keeps_its_data() throws IOException {
        assertThat(afterPowerCut((host, file) -> {
                    host.failDisk(1, SECOND);
                    Files.readString(file);
                }))
                .containsOnly("old", "/dev/null/<simulated>/data/file: Input/output error");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void random_operations_give_the_same_results_as_on_the_real_file_system(@TempDir Path real) {
        try (SimulatedWorld world = SimulatedWorld.seeded(1)) {
            Path simulated = world.newHost("host").folder();
            for (int step = 0; step < 3000; step++) {
                assertThat(operate(simulated, new SplittableRandom(step)))
                        .as("step %d", step)
                        .isEqualTo(operate(real, new SplittableRandom(step)));
            }
        }
    }

    private static String operate(Path root, RandomGenerator random) {
        List<String> names = List.of("a", "b", "c", "a/a", "a/b", "b/a", "b/./c");
        Path one = root.resolve(names.get(random.nextInt(names.size())));
        Path other = root.resolve(names.get(random.nextInt(names.size())));
        int operation = random.nextInt(12);
        try {
            Object result = switch (operation) {
                case 0 -> Files.writeString(one, "w" + random.nextInt());
                case 1 -> Files.writeString(one, "+", StandardOpenOption.APPEND);
                case 2 -> Files.createDirectory(one);
                case 3 -> Files.move(one, other, StandardCopyOption.ATOMIC_MOVE);
                case 4 -> Files.copy(one, other);
                case 5 -> Files.createSymbolicLink(one, other);
                case 6 -> Files.readString(one);
                case 7 -> one.toRealPath();
                case 8 -> List.of(one.relativize(other), one.startsWith(other), one.endsWith("a"));
                default -> Files.deleteIfExists(one);
            };
            return operation + ": " + result.toString().replace(root.toString(), "");
        } catch (IOException e) {
            return operation + " failed";
        }
    }
}
