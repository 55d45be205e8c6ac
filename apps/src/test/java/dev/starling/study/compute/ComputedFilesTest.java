package dev.starling.study.compute;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.compute.Outcome;
import dev.starling.internal.programs.local.FolderUnits;
import dev.starling.internal.programs.local.Journal;
import dev.starling.internal.programs.local.LineLog;
import dev.starling.internal.programs.local.ResultFolder;
import dev.starling.internal.programs.local.ResultStore;
import dev.starling.internal.programs.local.WorkUnits;
import dev.starling.peer.PeerException;
import dev.starling.programs.jobs.SettledUnit;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Folders and files as people have them, and what stays right in them whatever happens. */
@Timeout(300) // Worker processes run at low priority, so other load slows them severely.
@Tag("system")
class ComputedFilesTest {
    private static final String PRIMES = "../examples/compute/primes.wasm";

    @TempDir
    private Path folder;

    private Result compute(Path inputs, Path out) {
        return Cli.run(
                "compute", PRIMES, "--inputs", inputs.toString(), "--out", out.toString(), "--local", "--cores", "1");
    }

    @Test
    void notes_of_an_unsettled_unit_hold_only_for_the_same_input() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Files.writeString(inputs.resolve("a b c"), "10");
        WorkUnits units = FolderUnits.of(inputs, folder.resolve("out"));
        new ResultStore(units, new Journal(units.journal())).unsettled("a b c", "lent");
        assertThat(new ResultStore(units, new Journal(units.journal())).notes("a b c"))
                .containsExactly("lent");
        Files.writeString(inputs.resolve("a b c"), "11");
        assertThat(new ResultStore(units, new Journal(units.journal())).notes("a b c"))
                .isEmpty();
    }

    @Test
    void an_input_that_has_changed_is_computed_again() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Path out = folder.resolve("out");
        Files.writeString(inputs.resolve("a"), "10");
        Files.writeString(inputs.resolve("b"), "100");
        assertThat(compute(inputs, out).exitCode()).isZero();
        Files.writeString(inputs.resolve("a"), "1000");
        assertThat(compute(inputs, out).exitCode()).isZero();
        assertThat(out.resolve("a")).hasContent("168");
        Files.writeString(inputs.resolve("a"), "many");
        assertThat(compute(inputs, out).exitCode()).isEqualTo(1);
        assertThat(out.resolve("a")).as("no result of another input").doesNotExist();
        assertThat(out.resolve("b")).hasContent("25");
    }

    @Test
    void lines_that_move_take_no_results_of_others_and_blank_ones_stay_blank() throws IOException {
        Path lines = Files.writeString(folder.resolve("numbers.jsonl"), "10\n\n100\n  \n");
        Path out = folder.resolve("out");
        assertThat(compute(lines, out).out()).contains("2 of 2 done");
        assertThat(Files.readString(out.resolve("numbers.jsonl"))).isEqualTo("4\n\n25\n\n");
        Files.writeString(lines, "1000\n10\n100\n");
        assertThat(compute(lines, out).exitCode()).isZero();
        assertThat(Files.readString(out.resolve("numbers.jsonl"))).isEqualTo("168\n4\n25\n");
    }

    @Test
    void results_are_never_written_over_inputs_or_over_what_others_have_made() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Path input = Files.writeString(inputs.resolve("a.jsonl"), "10");
        assertThat(compute(inputs, inputs).err()).contains("written over the inputs");
        assertThat(compute(input, inputs).err()).contains("written over " + input);
        Path other = Files.createDirectories(folder.resolve("other"));
        Files.writeString(other.resolve("a.jsonl"), "mine");
        Result refused = compute(inputs, other);
        assertThat(refused.exitCode()).isEqualTo(1);
        assertThat(refused.err())
                .contains("files that are not results of this program")
                .contains("a.jsonl");
        assertThat(input).hasContent("10");
        assertThat(other.resolve("a.jsonl")).hasContent("mine");
    }

    @Test
    void hidden_files_and_the_results_themselves_are_no_inputs() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Files.writeString(inputs.resolve("a"), "10");
        Files.writeString(inputs.resolve(".DS_Store"), "x");
        Files.createDirectories(inputs.resolve(".git"));
        Files.writeString(inputs.resolve(".git/config"), "x");
        for (int i = 0; i < 2; i++) {
            Result result = compute(inputs, inputs.resolve("results"));
            assertThat(result.out()).contains("1 of 1 done");
            assertThat(result.err())
                    .contains("1 input; skipped hidden entries, which --hidden includes: .DS_Store, .git");
        }
        assertThat(compute(Files.createDirectories(folder.resolve("none")), folder.resolve("out"))
                        .err())
                .contains("none has no inputs");
    }

    @Test
    void an_input_that_cannot_be_read_fails_alone() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Files.writeString(inputs.resolve("b"), "10");
        try (RandomAccessFile huge = new RandomAccessFile(inputs.resolve("a").toFile(), "rw")) {
            huge.setLength(3L << 30);
        }
        Result result = compute(inputs, folder.resolve("out"));
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("a: an input may have at most 1 GiB");
        assertThat(result.out()).contains("1 of 2 done, 1 failed");
    }

    @Test
    @Tag("slow")
    void what_needs_more_memory_than_there_is_says_so_also_with_others_in_sight() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        try (RandomAccessFile large = new RandomAccessFile(inputs.resolve("a").toFile(), "rw")) {
            large.setLength(300L << 20);
        }
        for (String where : new String[] {"--local", "--private"}) {
            Result result = Cli.run(
                    "compute",
                    PRIMES,
                    "--inputs",
                    inputs.toString(),
                    "--out",
                    folder.resolve("out").toString(),
                    where,
                    "--cores",
                    "1");
            assertThat(result.exitCode()).isEqualTo(1);
            assertThat(result.err()).contains("a: its process had too little memory; allow more with --memory");
        }
    }

    @Test
    void a_line_that_was_being_written_is_none_and_the_next_one_stands_for_itself() throws IOException {
        Path file = folder.resolve("log");
        LineLog log = new LineLog(file);
        log.add("1 whole");
        Files.writeString(file, "2 ha" + "l".repeat(20_000), StandardOpenOption.APPEND);
        assertThat(new LineLog(file).lines()).containsExactly("1 whole");
        log.add("3 whole");
        assertThat(new LineLog(file).lines()).containsExactly("1 whole", "3 whole");
    }

    @Test
    void one_run_at_a_time_writes_to_a_folder() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Files.writeString(inputs.resolve("a"), "10");
        Path out = folder.resolve("out");
        WorkUnits units = FolderUnits.of(inputs, out);
        try (ResultFolder first = ResultFolder.open(out, "program", units)) {
            assertThatThrownBy(() -> ResultFolder.open(out, "program", units))
                    .isInstanceOf(PeerException.class)
                    .hasMessageContaining("another run writes to " + out);
            assertThat(first).isNotNull();
        }
        ResultFolder.open(out, "program", units).close();
        assertThat(List.of(out.toFile().list())).containsExactly(".starling-compute");
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void the_folder_of_inputs_may_be_a_link() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Files.writeString(inputs.resolve("a"), "10");
        Path link = Files.createSymbolicLink(folder.resolve("link"), inputs);
        assertThat(FolderUnits.of(link, folder.resolve("out")).names()).containsExactly("a");
    }

    @Test
    void a_result_from_before_a_restart_outlives_the_next_one_unless_its_worker_was_caught() throws IOException {
        Path inputs = Files.createDirectories(folder.resolve("in"));
        Files.writeString(inputs.resolve("a"), "10");
        WorkUnits units = FolderUnits.of(inputs, folder.resolve("out"));
        Outcome four = new Outcome(Outcome.Kind.ENDED, 0, 1, new byte[] {'4'}, "");
        new ResultStore(units, new Journal(units.journal())).store("a", new SettledUnit(0, four, List.of("worker")));
        ResultStore next = new ResultStore(units, new Journal(units.journal()));
        assertThat(next.known()).containsKey("a");
        next.caught("worker");
        assertThat(new ResultStore(units, new Journal(units.journal())).known()).isEmpty();
    }
}
