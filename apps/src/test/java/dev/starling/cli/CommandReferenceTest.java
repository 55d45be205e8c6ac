package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.frame.RealEnvironment;
import dev.starling.cli.frame.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Keeps the manual's command reference equal to the help texts. */
class CommandReferenceTest {
    private static final Path PAGE = Path.of("../docs/reference/commands.md");
    private static final Path GENERATED = Path.of("target/commands.md");

    private final String reference = CommandReference.markdown(new Shell(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            Map.of(),
            false,
            false,
            new RealEnvironment()));

    @Test
    void the_page_in_the_manual_is_current() throws IOException {
        Files.writeString(GENERATED, reference);
        assertThat(Files.readString(PAGE))
                .as("A help text changed. Run: cp apps/target/commands.md docs/reference/commands.md")
                .isEqualToNormalizingNewlines(reference);
    }

    @Test
    void subcommands_and_aliases_appear_and_shared_options_appear_once() {
        assertThat(reference)
                .contains("\n## starling torrent get\n", "can also be called `receive`")
                .containsOnlyOnce("\n## starling get\n")
                .containsOnlyOnce("<code>-h, --help</code>")
                .doesNotContain("@|", "%n", "%%");
    }
}
