package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli.Result;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** What holds for all commands of the table, also for those to come. */
class EveryCommandTest {
    static final List<String> COMMANDS = CommandTable.COMMANDS.names();

    private static final String ESCAPE = "\u001b";

    static Stream<String> examples() {
        return COMMANDS.stream().flatMap(command -> examples(command).stream());
    }

    private static List<String> examples(String command) {
        return Arrays.stream(model(command).getCommandSpec().usageMessage().footer())
                .map(String::strip)
                .map(example -> example.replace("%%", "%"))
                .toList();
    }

    private static CommandLine model(String command) {
        Shell shell = new Shell(
                java.io.InputStream.nullInputStream(),
                java.io.OutputStream.nullOutputStream(),
                java.io.OutputStream.nullOutputStream(),
                java.util.Map.of(),
                false,
                false,
                new CommandEnvironment());
        Commands.Entry entry = Objects.requireNonNull(CommandTable.COMMANDS.find(command));
        return CommandModel.withSubcommands("starling " + command, entry.make().apply(shell), shell);
    }

    static Stream<OptionOf> optionsWithValue() {
        return COMMANDS.stream()
                .flatMap(command -> model(command).getCommandSpec().options().stream()
                        .filter(option -> option.arity().min() > 0)
                        .map(option -> new OptionOf(command, option.longestName(), option)));
    }

    record OptionOf(String command, String name, OptionSpec spec) {
        @Override
        public String toString() {
            return command + " " + name;
        }
    }

    @ParameterizedTest
    @FieldSource("COMMANDS")
    void help_has_examples_and_options_on_stdout(String command) {
        Result help = Cli.run(command, "--help");
        assertThat(help.exitCode()).isZero();
        assertThat(help.err()).isEmpty();
        assertThat(help.lines()).contains("Examples:", "Options:");
        assertThat(help.lines()).anyMatch(line -> line.contains("starling " + command + " "));
        assertThat(help.out()).doesNotContain("${");
        assertThat(Cli.run("--help", command)).isEqualTo(help);
        assertThat(Cli.run(command, "-h")).isEqualTo(help);
    }

    @ParameterizedTest
    @FieldSource("COMMANDS")
    void help_is_one_screen_that_names_every_option_and_says_where_the_rest_is(String command) {
        Result screen = Cli.run(command, "--help");
        Result whole = Cli.run("help", command);
        assertThat(screen.lines()).hasSizeLessThanOrEqualTo(ShortHelp.LINES_MAX);
        assertThat(whole.lines()).contains("Examples:", "Options:", "Exit codes:");
        assertThat(screen.out())
                .contains(Pattern.compile("(?m)^  (?:-.,|   ) (--[a-z-]+)")
                        .matcher(whole.out())
                        .results()
                        .map(option -> option.group(1))
                        .toList());
        if (!screen.equals(whole)) {
            assertThat(screen.lines().getLast()).endsWith("starling help " + command);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "testbed run",
                "testbed replay",
                "testbed scenarios",
                "testbed compare",
                "testbed snapshot",
                "testbed trace",
                "key generate",
                "key show",
                "key convert",
                "lab list",
                "lab run",
                "lab compare",
                "lab member",
                "lab manifest",
                "lab share",
                "lab gather",
                "name publish",
                "name resolve",
                "torrent create",
                "torrent get",
                "torrent seed"
            })
    void help_of_an_action_is_one_screen_about_that_one(String action) {
        String[] words = action.split(" ");
        Result help = Cli.run(words[0], words[1], "--help");
        assertThat(help.lines()).hasSizeLessThan(42).anyMatch(line -> line.startsWith("Usage: starling " + action));
        assertThat(help.lines())
                .filteredOn(line -> line.startsWith("  starling "))
                .isNotEmpty()
                .allMatch(line -> (line + " ").startsWith("  starling " + action + " "));
        assertThat(Cli.run("help", words[0], words[1])).isEqualTo(help);
    }

    @Test
    void addresses_and_fields_in_a_help_are_not_broken_in_two() {
        for (int columns = 60; columns <= 100; columns += 5) {
            String help = new Cli()
                    .variable("COLUMNS", String.valueOf(columns))
                    .call("help", "host")
                    .out();
            assertThat(help)
                    .contains("/ip4/127.0.0.1/tcp/0", "/ip4/0.0.0.0/tcp/0", "\"open|closed|refused\"", "/echo/1.0.0,")
                    .doesNotContainPattern("[\\ue000-\\uf8ff\\u2010]");
        }
    }

    @Test
    void a_dash_is_no_file_to_an_option() {
        Result result = Cli.run("key", "generate", "--out", "-");
        refused(result);
        assertThat(result.err())
                .contains("--out takes a file, not \"-\"; to use a pipe, give /dev/stdin or /dev/stdout");
    }

    @Test
    void with_json_a_failure_is_an_object_on_stdout_as_well() {
        String key = Path.of("/no/such/key").toString();
        Result failed = Cli.run("key", "show", key, "--json");
        assertThat(failed.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(failed.lines())
                .containsExactly("{\"event\":\"failed\",\"error\":\"cannot read the key " + key.replace("\\", "\\\\")
                        + ": there is no such file or folder; check the path\"}");
        assertThat(failed.err())
                .isEqualTo("starling key show: cannot read the key " + key
                        + ": there is no such file or folder; check the path\n");
        Result misspelled = Cli.run("ping", "--json", "--jsn");
        assertThat(misspelled.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(misspelled.lines()).singleElement().asString().startsWith("{\"event\":\"failed\",\"error\":\"");
        assertThat(misspelled.err()).contains("--jsn", "Try 'starling ping --help'");
        assertThat(Cli.run("key", "show", "--", "--json").out()).isEmpty();
        assertThat(new Cli()
                        .closed()
                        .call("key", "show", "/no/such/key", "--json")
                        .exitCode())
                .isEqualTo(ExitCode.FAILED);
    }

    @Test
    void help_is_as_wide_as_the_terminal_and_leaves_examples_whole() {
        Result help = new Cli().variable("COLUMNS", "70").call("host", "--help");
        assertThat(help.lines())
                .filteredOn(line -> !line.startsWith("  starling "))
                .allSatisfy(line -> assertThat(line).hasSizeLessThanOrEqualTo(70));
        assertThat(help.lines()).anyMatch(line -> line.startsWith("  starling host") && line.length() > 70);
    }

    /** Picocli warns on the real stderr of what it cannot format. */
    @ParameterizedTest
    @FieldSource("COMMANDS")
    void a_percent_sign_in_a_text_is_two(String command) {
        CommandLine.Model.UsageMessageSpec usage =
                model(command).getCommandSpec().usageMessage();
        assertThat(Stream.of(usage.header(), usage.description(), usage.footer())
                        .flatMap(Arrays::stream)
                        .map(text -> text.replace("%n", "").replace("%%", "")))
                .noneMatch(text -> text.contains("%"));
    }

    @ParameterizedTest
    @MethodSource("examples")
    void the_examples_parse(String example) {
        List<String> mine = new ArrayList<>();
        for (String part : example.split("[|()]")) {
            List<String> words = new ArrayList<>(List.of(part.strip().split("\\s+")));
            words.removeIf(word -> word.matches("[A-Z_]+=.*"));
            if (words.getFirst().equals("starling")) {
                mine.add(words.get(1));
                int end = words.indexOf("<") < 0 ? words.indexOf(">") : words.indexOf("<");
                List<String> arguments = words.subList(2, end < 0 ? words.size() : end);
                model(words.get(1)).parseArgs(arguments.toArray(String[]::new));
            }
        }
        assertThat(mine).isNotEmpty();
    }

    @ParameterizedTest
    @FieldSource("COMMANDS")
    void version_is_the_programs(String command) {
        Result version = Cli.run(command, "--version");
        assertThat(version.exitCode()).isZero();
        assertThat(version.out()).startsWith("starling ").contains("protocols: srp ");
        assertThat(Cli.run("--version")).isEqualTo(version);
        assertThat(Cli.run(command, "--version", "--json").lines())
                .singleElement()
                .asString()
                .startsWith("{");
    }

    @ParameterizedTest
    @FieldSource("COMMANDS")
    void an_unknown_option_is_named_and_help_is_offered(String command) {
        Result result = Cli.run(command, "--bogus-thing");
        refused(result);
        assertThat(result.err()).contains("--bogus-thing").contains("Try 'starling " + command + " --help'");
    }

    @ParameterizedTest
    @MethodSource("optionsWithValue")
    @Tag("large")
    void an_option_without_its_value_is_named(OptionOf option) {
        Result result = Cli.run(option.command(), option.name());
        refused(result);
        assertThat(result.err()).contains(option.name()).contains("Try 'starling " + option.command());
    }

    @ParameterizedTest
    @MethodSource("optionsWithValue")
    void an_option_is_explained(OptionOf option) {
        assertThat(String.join(" ", option.spec().description())).endsWith(".").hasSizeGreaterThan(15);
        assertThat(option.spec().paramLabel()).isNotBlank();
    }

    @ParameterizedTest
    @FieldSource("COMMANDS")
    @Tag("large")
    void colours_are_for_terminals_alone(String command) {
        String[] help = {command, "--help"};
        assertThat(Cli.run(help).out()).doesNotContain(ESCAPE);
        assertThat(new Cli().onTerminal().call(help).out()).contains(ESCAPE);
        assertThat(new Cli().onTerminal().variable("NO_COLOR", "1").call(help).out())
                .doesNotContain(ESCAPE);
        assertThat(new Cli().onTerminal().variable("TERM", "dumb").call(help).out())
                .doesNotContain(ESCAPE);
        assertThat(new Cli()
                        .onTerminal()
                        .call(command, "--help", "--color", "never")
                        .out())
                .doesNotContain(ESCAPE);
        assertThat(Cli.run(command, "--help", "--color=always").out()).contains(ESCAPE);
    }

    @ParameterizedTest
    @FieldSource("COMMANDS")
    void a_reader_that_has_gone_is_no_failure(String command) {
        assertThat(new Cli().closed().call(command, "--help")).isEqualTo(new Result(0, "", ""));
        assertThat(new Cli().closed().call(command, "--version")).isEqualTo(new Result(0, "", ""));
    }

    @Test
    void the_overview_names_every_command() {
        Result help = Cli.run("help");
        assertThat(help.exitCode()).isZero();
        assertThat(help.lines()).contains("Examples:");
        assertThat(Cli.run("help", "help")).isEqualTo(help);
        assertThat(Cli.run("help", "--help")).isEqualTo(help);
        for (String command : COMMANDS) {
            assertThat(help.lines()).anyMatch(line -> line.strip().startsWith(command));
        }
    }

    @Test
    void without_a_command_the_first_commands_are_named() {
        Result result = Cli.run();
        refused(result);
        assertThat(result.err()).contains("send", "init", "--help");
    }

    @Test
    void a_mistyped_command_or_option_gets_a_suggestion() {
        Result command = Cli.run("pubish");
        refused(command);
        assertThat(command.err()).contains("\"pubish\"; did you mean publish?");
        Result option = Cli.run("publish", "--clutser", "c");
        refused(option);
        assertThat(option.err()).contains("--clutser").contains("did you mean --cluster?");
        Cli.Result value = Cli.run("ping", "--cuont", "3", "/ip4/127.0.0.1/tcp/4001");
        assertThat(value.err()).contains("Unknown option: '--cuont'; did you mean --count?");
    }

    /** A command line that is wrong: exit code 2, all on stderr, no escape sequences, no stack trace. */
    static void refused(Result result) {
        assertThat(result.exitCode()).as(result.err()).isEqualTo(ExitCode.USAGE);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).startsWith("starling").doesNotContain(ESCAPE, "\tat ", "Exception");
        assertThat(result.err().lines()).hasSizeLessThan(6);
    }
}
