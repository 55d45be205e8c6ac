package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class CommandReferenceTest {
    private final String reference = CommandReference.markdown();

    @Test
    void the_page_in_the_manual_includes_the_reference() throws IOException {
        assertThat(Files.readAllLines(Path.of("../docs/reference/commands.md")))
                .contains("<!-- docs/build-site inserts the output of CommandReference here. -->");
    }

    @Test
    void every_command_has_a_section() {
        assertThat(CommandTable.COMMANDS.entries())
                .allSatisfy(entry -> assertThat(reference).containsOnlyOnce("\n## starling " + entry.name() + "\n"));
    }

    @Test
    void every_argument_and_option_is_explained() {
        assertThat(reference.lines().filter(line -> line.startsWith("| <code>")))
                .isNotEmpty()
                .noneMatch(row -> row.endsWith("|  |"));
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
