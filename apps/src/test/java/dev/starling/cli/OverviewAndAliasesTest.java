package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The top-level help, the aliases of commands and options, and the error for an invalid argument. */
class OverviewAndAliasesTest {
    @Test
    void the_overview_opens_with_examples_for_send_get_chat_init_and_expose() {
        List<String> lines = Cli.run("--help").lines();
        int first = lines.indexOf("Examples:") + 1;
        assertThat(lines.subList(first, first + 5))
                .map(line -> line.strip().split(" ")[1])
                .containsExactly("send", "get", "chat", "init", "expose");
        assertThat(first).isLessThan(lines.indexOf("Common commands:"));
    }

    @Test
    void the_full_overview_lists_each_command_under_the_heading_of_its_task() {
        List<String> lines = Cli.run("help").lines();
        for (CommandTable.Group group : CommandTable.GROUPS) {
            assertThat(lines).contains(group.heading() + ":");
            int line = lines.indexOf(group.heading() + ":");
            for (var entry : group.entries()) {
                assertThat(lines.get(++line)).matches("  " + entry.name() + "  +\\S.*\\.");
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"60", "80", "100"})
    void the_short_overview_fits_40_lines_and_says_how_to_list_all_commands(String columns) {
        Result help = new Cli().variable("COLUMNS", columns).call("--help");
        assertThat(help.exitCode()).isZero();
        assertThat(help.lines()).hasSizeLessThanOrEqualTo(40);
        assertThat(help.out()).contains("'starling help' lists all commands").doesNotContain("gnutella");
        for (var entry : CommandTable.COMMON.entries()) {
            assertThat(help.lines()).anyMatch(line -> line.startsWith("  " + entry.name() + "  "));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--help", "help"})
    void the_overview_wraps_on_a_narrow_terminal(String argument) {
        assertThat(new Cli().variable("COLUMNS", "60").call(argument).lines())
                .filteredOn(line -> !line.startsWith("  starling "))
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(60));
    }

    @Test
    void receive_is_an_alias_of_get() {
        assertThat(Cli.run("receive", "--help")).isEqualTo(Cli.run("get", "--help"));
        assertThat(Cli.run("help", "receive")).isEqualTo(Cli.run("help", "get"));
        assertThat(Cli.run("receive").err()).startsWith("starling get: missing argument CODE");
        assertThat(Cli.run("recieve").err()).contains("did you mean receive?");
    }

    @ParameterizedTest
    @ValueSource(strings = {"publish", "subscribe"})
    void group_is_an_alias_of_cluster_where_it_names_a_group(String command) {
        Result result = Cli.run(command, "--group", "team");
        assertThat(result.err()).contains("missing option --bootstrap");
        assertThat(result).isEqualTo(Cli.run(command, "--cluster", "team"));
    }

    @Test
    void group_is_unknown_where_cluster_names_machines() {
        assertThat(Cli.run("lab", "list", "--group", "team").err()).contains("Unknown option: '--group'");
    }

    @ParameterizedTest
    @CsvSource({"ping, PEER", "provide, CID", "find, PEER|CID|NAME", "completion, SHELL"})
    void an_invalid_argument_is_named_as_in_the_help(String command, String label) {
        Result result = Cli.run(command, "nonsense");
        EveryCommandTest.refused(result);
        assertThat(result.err())
                .startsWith("starling " + command + ": invalid " + label + ": ")
                .contains("nonsense")
                .doesNotContain("positional", "index");
    }

    @Test
    void the_help_begins_with_what_a_new_user_needs() {
        assertThat(Cli.run().err()).contains("init", "--help").doesNotContain("gnutella");
        assertThat(CommandTable.COMMANDS.names()).containsSubsequence("init", "send", "seed", "gnutella");
        assertThat(Cli.run("seed", "--help").out()).contains("Enable all services", "'starling init");
    }
}
