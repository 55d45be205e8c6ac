package dev.starling.internal.programs.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The user's files in a result folder that earlier jobs have used. */
class ResultStoreTest {
    @TempDir
    private Path inputs;

    @TempDir
    private Path results;

    private static ResultStore open(WorkUnits units) throws IOException {
        return new ResultStore(units, new Journal(units.journal()));
    }

    @Test
    void a_file_with_the_name_of_a_new_input_is_not_replaced() throws IOException {
        Path input = Files.writeString(inputs.resolve("notes"), "10");
        Path mine = Files.writeString(results.resolve("notes"), "mine");

        assertThatThrownBy(() -> open(FolderUnits.of(inputs, results)))
                .hasMessageStartingWith(mine + " is not a result");
        assertThatThrownBy(() -> open(LineUnits.of(input, results))).hasMessageStartingWith(mine + " is not a result");
        assertThat(mine).hasContent("mine");
    }

    @Test
    void a_result_that_was_stored_just_before_a_crash_is_computed_again() throws IOException {
        Files.writeString(inputs.resolve("a b"), "10");
        WorkUnits units = FolderUnits.of(inputs, results);
        new Journal(units.journal()).writing("a b");
        units.store("a b", new byte[] {'4'});

        assertThat(open(units).known()).isEmpty();
        assertThat(results.resolve("a b")).doesNotExist();
    }

    @Test
    void a_job_whose_result_folder_was_removed_fails_and_does_not_create_it_again() throws IOException {
        Files.writeString(inputs.resolve("first"), "10");
        Path out = results.resolve("out");
        WorkUnits units = FolderUnits.of(inputs, out);
        Journal journal = new Journal(units.journal());
        ResultStore store = new ResultStore(units, journal);
        journal.writing("first");
        Files.delete(units.journal());
        Files.delete(out);

        assertThatThrownBy(() -> journal.writing("second")).isInstanceOf(IOException.class);
        assertThatThrownBy(store::finish).isInstanceOf(IOException.class);
        assertThat(out).doesNotExist();
    }

    @Test
    void files_with_the_suffixes_part_and_new_are_not_replaced() throws IOException {
        Path input = Files.writeString(inputs.resolve("n.jsonl"), "10");
        Path draft = Files.writeString(results.resolve("n.jsonl.new"), "mine");
        open(LineUnits.of(input, results)).finish();
        open(LineUnits.of(input, results)).finish();
        Path download = Files.writeString(results.resolve("n.jsonl.part"), "10\n10");

        assertThatThrownBy(() -> LineUnits.of(input, results)).hasMessageStartingWith(download + " is not a result");
        assertThat(draft).hasContent("mine");
        assertThat(download).hasContent("10\n10");
    }
}
