package dev.starling.internal.programs.local;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.assertj.core.api.ThrowingConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

class FolderUnitsTest {
    private static Path file(Path folder, String percentEncodedName) {
        return Path.of(URI.create(folder.toUri() + percentEncodedName));
    }

    /** Other systems refuse such names. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void inputs_whose_names_are_not_utf_8_get_results_with_the_same_names(@TempDir Path inputs, @TempDir Path results)
            throws IOException {
        Files.writeString(file(inputs, "gr%FCn"), "1");
        Files.writeString(file(inputs, "gr%E4n"), "2");
        Files.writeString(inputs.resolve("gr%FCn"), "3");

        FolderUnits units = FolderUnits.of(inputs, results);
        for (String name : units.names()) {
            units.store(name, units.input(name));
        }

        assertThat(units.names()).hasSize(3).allSatisfy((ThrowingConsumer<String>)
                name -> assertThat(units.has(name)).isTrue());
        assertThat(Files.readString(file(results, "gr%FCn"))).isEqualTo("1");
        assertThat(Files.readString(file(results, "gr%E4n"))).isEqualTo("2");
        assertThat(Files.readString(results.resolve("gr%FCn"))).isEqualTo("3");
    }
}
