package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Shell;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The manual pages that packages install. */
class ManPagesTest {
    private static final Shell SHELL = new Shell(
            InputStream.nullInputStream(),
            OutputStream.nullOutputStream(),
            OutputStream.nullOutputStream(),
            Map.of(),
            false,
            false,
            new CommandEnvironment());

    private final Map<String, String> pages = ManPages.all(SHELL);

    @Test
    void the_program_and_every_command_have_a_page() {
        int parts = CommandTable.COMMANDS.entries().stream()
                .mapToInt(command ->
                        command.make().apply(SHELL).subcommands().entries().size())
                .sum();
        assertThat(pages)
                .hasSize(1 + CommandTable.COMMANDS.entries().size() + parts)
                .containsKeys("starling.1", "starling-seed.1", "starling-simulate-anti-entropy.1");
        assertThat(pages.get("starling.1")).contains("\\fBstarling\\-seed\\fR(1)");
    }

    @Test
    void simulations_have_pages_of_their_own_and_simulate_names_them() {
        assertThat(pages.get("starling-simulate.1"))
                .contains("\\fBstarling\\-simulate\\-gossip\\fR(1)")
                .doesNotContain("\\-\\-nat\\-hard\\fR");
        assertThat(pages.get("starling-simulate-anti-entropy.1"))
                .contains("\n\\fBstarling simulate anti\\-entropy\\fR [OPTIONS]\n", "\\fB\\-\\-informed\\fR");
    }

    @Test
    void a_page_says_what_the_help_says() {
        assertThat(pages.get("starling-publish.1"))
                .startsWith(".TH \"STARLING-PUBLISH\" 1 ")
                .contains("\n.SH NAME\nstarling-publish \\- ")
                .contains("\\fB\\-\\-cluster\\fR")
                .contains("\n.SH EXAMPLES\n.nf\nstarling publish ");
    }

    @Test
    void no_line_of_text_is_taken_for_a_request_and_no_markup_is_left() {
        assertThat(String.join("", pages.values()).lines())
                .noneMatch(line -> line.startsWith("'"))
                .allMatch(line -> !line.startsWith(".") || line.matches("\\.(TH|SH|PP|TP|br|nf|fi|nh|ad)( .*)?"))
                .noneMatch(line -> line.contains("@|") || line.contains("%%") || line.contains("%n"));
    }
}
