package dev.starling.cli.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Shell;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class SpoolTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void control_characters_reach_a_pipe_but_not_a_terminal(boolean terminal, @TempDir Path folder) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Shell shell = new Shell(
                InputStream.nullInputStream(),
                out,
                out,
                Map.of("TMPDIR", folder.toString()),
                terminal,
                false,
                new CommandEnvironment());
        try (Spool spool = new Spool(shell)) {
            Files.writeString(spool.target(), "\033[2Jtext");
            spool.drain();
        }
        String written = out.toString(StandardCharsets.UTF_8);
        assertThat(written).endsWith("[2Jtext");
        assertThat(written.contains("\033")).isEqualTo(!terminal);
    }
}
