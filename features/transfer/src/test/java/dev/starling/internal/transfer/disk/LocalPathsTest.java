package dev.starling.internal.transfer.disk;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.transfer.Listing;
import java.io.File;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The local paths of foreign names under the rules of different file systems. */
class LocalPathsTest {
    private static final NameRules EXT4 = new NameRules(false, false, true);
    private static final NameRules APFS = new NameRules(true, false, false);
    private static final NameRules NTFS = new NameRules(true, true, false);

    private static Listing listing(String... paths) {
        return new Listing(
                "top",
                true,
                Arrays.stream(paths)
                        .map(path -> new Listing.Entry(path, false, 0, 0, 0))
                        .toList());
    }

    private static List<String> local(NameRules rules, String... paths) {
        LocalPaths layout = new LocalPaths(listing(paths), Map.of(), rules);
        return IntStream.range(0, paths.length)
                .mapToObj(entry -> layout.resolve(Path.of(""), entry).toString())
                .map(path -> path.replace(File.separatorChar, '/'))
                .toList();
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A Windows path cannot contain these names.")
    void names_that_the_file_system_accepts_are_kept() {
        String[] paths = {"README", "readme", "AC\\DC.mp3", "a:b?", "aux.c", "end.", ".git/config"};
        assertThat(local(EXT4, paths)).containsExactly(paths);
    }

    @Test
    void names_that_the_file_system_folds_are_numbered() {
        assertThat(local(APFS, "README", "readme", "caf\u00e9.txt", "cafe\u0301.txt", "Src/a", "src/a", "src/b"))
                .containsExactly(
                        "README",
                        "readme (2)",
                        "caf\u00e9.txt",
                        "cafe\u0301 (2).txt",
                        "Src/a",
                        "src (2)/a",
                        "src (2)/b");
    }

    @ParameterizedTest
    @CsvSource({"a:b?.txt,a_b_.txt", "..\\x,.._x", "aux.c,_aux.c", "COM1,_COM1", "end.,end_", "console,console"})
    void names_that_windows_reserves_are_changed(String foreign, String expected) {
        assertThat(local(NTFS, foreign)).containsExactly(expected);
    }

    @Test
    void long_names_are_shortened_and_stay_distinct() {
        String stem = "\u8a9e".repeat(90);
        assertThat(local(EXT4, stem + "1.flac", stem + "2.flac"))
                .containsExactly("\u8a9e".repeat(83) + ".flac", "\u8a9e".repeat(82) + " (2).flac");
        assertThat(local(NTFS, stem)).containsExactly(stem);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "A Windows path cannot contain these names.")
    void shortening_never_yields_the_parent_folder() {
        assertThat(local(EXT4, ".." + " ".repeat(300) + "x/a")).containsExactly(".." + " ".repeat(253) + "/a");
    }

    @Test
    void every_entry_gets_its_own_path_and_each_rename_is_reported_once() {
        String[] paths = {"a", "a", "a/b", "a/c", "a (2)"};
        assertThat(local(EXT4, paths)).containsExactly("a", "a (2)", "a (3)/b", "a (3)/c", "a (2) (2)");
        assertThat(new LocalPaths(listing(paths), Map.of(), EXT4).renames())
                .containsExactly(
                        "\"a\" is saved as \"a (2)\"",
                        "\"a\" is saved as \"a (3)\"",
                        "\"a (2)\" is saved as \"a (2) (2)\"");
        assertThat(local(EXT4, Collections.nCopies(5_000, "a").toArray(String[]::new)))
                .endsWith("a (5000)");
    }

    @ParameterizedTest
    @CsvSource({"top.bin,../top.bin", "lib/v2.bin,v2.bin", "v2.bin,v2.bin", "../top.bin,../top.bin", "lib,."})
    void a_link_is_relative_to_its_folder(String target, String expected) {
        LocalPaths layout =
                new LocalPaths(listing("lib/latest", "lib/v2.bin", "top.bin"), Map.of("lib/latest", target), EXT4);
        assertThat(layout.linkTarget(0)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource({"/etc/passwd", "..", "../a", "here/..//../a", "missing"})
    void a_link_that_leaves_the_listing_has_no_target(String target) {
        LocalPaths layout = new LocalPaths(listing("link", "here", "a"), Map.of("link", target, "here", "."), EXT4);
        assertThat(layout.linkTarget(0)).isEmpty();
    }

    @Test
    void no_path_passes_through_a_link() {
        LocalPaths layout = new LocalPaths(listing("x", "x/file"), Map.of("x", "."), EXT4);
        assertThat(layout.resolve(Path.of(""), 0)).hasToString("x (2)");
        assertThat(layout.resolve(Path.of(""), 1)).hasToString("x" + File.separator + "file");
    }
}
