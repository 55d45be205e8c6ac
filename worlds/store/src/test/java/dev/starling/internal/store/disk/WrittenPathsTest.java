package dev.starling.internal.store.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class WrittenPathsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "$HOME/Inbox",
                "${HOME}/a",
                "/media/$USER/a",
                "./in-$USER",
                "%USERPROFILE%/a",
                "%h/a",
                "~bob/a",
                " ~/a",
                "file:///a",
                "nas:/a"
            })
    void a_path_that_only_another_program_would_expand_is_refused(String path, @TempDir Path folder) {
        assertThatThrownBy(() -> HomeFolder.expand(path, Map.of(), folder)).isInstanceOf(InvalidPathException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Outer$Inner.class", "5$.txt", "100%", "caf%C3%A9", "~$report.docx", "$RECYCLE.BIN/new"})
    void ordinary_and_existing_names_are_literal(String path, @TempDir Path folder) throws IOException {
        Files.createDirectory(folder.resolve("$RECYCLE.BIN"));
        assertThat(HomeFolder.expand(path, Map.of(), folder)).isEqualTo(folder.resolve(path));
    }
}
