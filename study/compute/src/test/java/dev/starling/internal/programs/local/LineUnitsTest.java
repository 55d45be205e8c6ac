package dev.starling.internal.programs.local;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class LineUnitsTest {
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void results_whose_existence_cannot_be_checked_do_not_count_as_absent(@TempDir Path inputs, @TempDir Path results)
            throws IOException {
        Path input = Files.writeString(inputs.resolve("lines"), "1\n");
        Path loop = Files.createSymbolicLink(results.resolve("lines"), Path.of("lines"));
        assertThatThrownBy(() -> LineUnits.of(input, results)).isInstanceOf(IOException.class);
        assertThatThrownBy(() -> new LineLog(loop).lines()).isInstanceOf(IOException.class);
    }
}
