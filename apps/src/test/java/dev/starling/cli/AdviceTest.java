package dev.starling.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.ProgramTexts.Method;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.tunnel.DeclaredTunnels;
import dev.starling.config.MailboxLimits;
import dev.starling.config.RelayLimits;
import dev.starling.config.TurnLimits;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.net.torrent.TorrentOptions;
import dev.starling.net.web.RoomServer;
import dev.starling.peer.PeerOptions;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.TransitRelay;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Each option, key or command that a message names exists for the command that prints it. */
@Tag("large")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AdviceTest {
    /** The classes that serve the command line. All others belong to the library. */
    private static final Pattern COMMAND_CODE = Pattern.compile(
            "dev/starling/((cli|node(?!/control)|study|lab|testbed|compute|filesharing/\\w+/live|internal/(programs/(wasm|local)|ipfs/gateway|store/lines))/"
                    + "|internal/\\w+/web/(?!MailboxWebServer)).*");

    /** {@code lab} takes a command line of {@code simulate}, and {@code seed} assembles one of {@code send} for its banner. */
    private static final Map<String, String> EMBEDDED = Map.of("lab", "simulate", "seed", "send");

    private static final Pattern OPTION = Pattern.compile("(?<![\\w-])--[a-z][a-z0-9-]*[a-z0-9](?![\\w-])");
    private static final Pattern INVOCATION = Pattern.compile("(?<=['/>]|: |with |  )starling ([^'\\n<;]*)");
    private static final Pattern OTHER_PROGRAM = Pattern.compile(
            "\\b(systemctl|journalctl|kubectl|ssh|ipfs p2p) [^'\\n;]*|--enable-native-access|--add-modules");
    private static final Pattern TABLE =
            Pattern.compile("(?:(?<=the key )([a-z-]+) (?:in|of) |(?<= ))\\[([a-z]+)((?:\\.[\\w.\"-]+)?)]");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?<![\\w.-])([a-z][a-z-]+) = (?:\\[|\"|true|false)");

    private final ProgramTexts program = new ProgramTexts();
    private final CommandSpec root = CommandModel.tree(new Shell(
                    InputStream.nullInputStream(),
                    OutputStream.nullOutputStream(),
                    OutputStream.nullOutputStream(),
                    Map.of(),
                    false,
                    false,
                    new CommandEnvironment()))
            .getCommandSpec();

    AdviceTest() throws IOException {}

    @Test
    void a_command_has_each_option_that_its_messages_name() {
        Map<String, Set<String>> lacking = new TreeMap<>();
        commands(root).filter(AdviceTest::isRunnable).forEach(command -> {
            // Actions that share a table also share their code.
            CommandSpec owner = CommandTable.hasOneTable(command.parent().name()) ? command.parent() : command;
            Set<String> accepted = new TreeSet<>(owner.optionsMap().keySet());
            Stream.ofNullable(EMBEDDED.get(owner.name()))
                    .forEach(other -> accepted.addAll(root.subcommands()
                            .get(other)
                            .getCommandSpec()
                            .optionsMap()
                            .keySet()));
            for (Method method : program.reachableFrom(command.userObject().getClass(), AdviceTest::isCommandCode)) {
                sentences(method)
                        .filter(text -> !accepted.containsAll(ownOptions(text)))
                        .forEach(text -> lacking.computeIfAbsent(place(method, text), key -> new TreeSet<>())
                                .add(command.qualifiedName().substring("starling ".length())));
            }
        });
        assertThat(lacking.entrySet().stream().map(entry -> entry + "\n"))
                .as("messages, and the commands that lack their options")
                .isEmpty();
    }

    private static boolean isRunnable(CommandSpec command) {
        return command.subcommands().isEmpty() || ((CliCommand) command.userObject()).hasDefaultAction();
    }

    /** The dispatcher's package leads to all commands, and its messages name only the options that they all have. */
    private static boolean isCommandCode(String owner) {
        return COMMAND_CODE.matcher(owner).matches() && !owner.matches("dev/starling/cli/[^/]*");
    }

    @Test
    void the_library_names_options_only_as_part_of_a_whole_command() {
        assertThat(program.methods().stream()
                        .filter(method -> !COMMAND_CODE.matcher(method.owner()).matches())
                        .flatMap(method -> sentences(method)
                                .filter(text -> !ownOptions(text).isEmpty())
                                .map(text -> place(method, text))))
                .as("messages that need a SettingHint")
                .isEmpty();
    }

    @Test
    void each_quoted_command_table_and_key_exists() {
        assertThat(program.methods().stream()
                        .flatMap(method -> sentences(method)
                                .flatMap(text ->
                                        unknownNames(text).stream().map(name -> name + " in " + place(method, text)))))
                .isEmpty();
    }

    @Test
    void the_help_quotes_only_commands_tables_and_keys_that_exist() {
        assertThat(commands(root)
                        .flatMap(command -> Stream.concat(
                                Stream.of(command.usageMessage().description()),
                                command.args().stream().flatMap(argument -> Stream.of(argument.description()))))
                        .filter(text -> !unknownNames(text).isEmpty()))
                .isEmpty();
    }

    @Test
    void wrong_names_are_recognized() {
        assertThat(unknownNames("run 'starling up --allow X', 'starling uo' or 'starling contacts alias'"))
                .containsExactly("--allow", "uo", "alias");
        assertThat(unknownNames("add alow = [\"a\"] to [expse.ssh], or change the key listen in [expose.X]"))
                .containsExactly("expse", "listen", "alow");
        assertThat(ownOptions("add --allow, or run 'starling seed --relay'")).containsExactly("--allow");
    }

    @Test
    void each_hint_names_a_java_method_and_becomes_an_option_only_for_a_command_that_has_it() {
        List<String> methods = Stream.of(
                        PeerOptions.class,
                        TorrentOptions.class,
                        KeyFile.class,
                        RoomServer.Settings.class,
                        RelayLimits.class,
                        MailboxLimits.class,
                        Mailboxes.class,
                        TransferOptions.class,
                        TransitRelay.Settings.class,
                        TurnLimits.class)
                .flatMap(type ->
                        Stream.of(type.getMethods()).map(method -> type.getSimpleName() + "." + method.getName()))
                .toList();
        for (SettingHint hint : SettingHint.values()) {
            String message = hint.after("act");
            assertThat(methods).contains(message.split("[ ()]+")[1]);
            assertThat(SettingHint.forCommand(message, this::isOption)).matches("act \\(--[a-z-]+\\)");
            assertThat(SettingHint.forCommand(message, option -> false)).isEqualTo("act");
        }
    }

    private static Stream<CommandSpec> commands(CommandSpec parent) {
        return parent.subcommands().values().stream()
                .distinct()
                .map(CommandLine::getCommandSpec)
                .flatMap(command -> Stream.concat(Stream.of(command), commands(command)));
    }

    private boolean isOption(String name) {
        return commands(root).anyMatch(command -> command.optionsMap().containsKey(name));
    }

    /** Returns the strings that have several words, except for scripts and pages. */
    private Stream<String> sentences(Method method) {
        return program.texts(method).stream()
                .filter(text -> text.contains(" ") && text.lines().count() <= 4);
    }

    private static String place(Method method, String text) {
        return method.owner().replaceFirst(".*/", "") + "." + method.name() + ": " + text;
    }

    /** Returns the options that a reader takes for those of the running command. */
    private static List<String> ownOptions(String text) {
        return options(
                OTHER_PROGRAM.matcher(INVOCATION.matcher(text).replaceAll("")).replaceAll(""));
    }

    private static List<String> options(String text) {
        return OPTION.matcher(text).results().map(option -> option.group()).toList();
    }

    private List<String> unknownNames(String text) {
        List<String> unknown = new ArrayList<>();
        INVOCATION.matcher(text).results().forEach(quoted -> unknown.addAll(unknownWords(quoted.group(1))));
        for (Matcher table = TABLE.matcher(text); table.find(); ) {
            String key = table.group(1);
            unknown.addAll(unknownWords(table.group(2)));
            if (key != null
                    && !(table.group(3).isEmpty()
                            ? unknownWords(table.group(2) + " --" + key).isEmpty()
                            : isTunnelKey(table.group(2), key))) {
                unknown.add(key);
            }
        }
        ASSIGNMENT
                .matcher(text)
                .results()
                .map(assignment -> assignment.group(1))
                .filter(key -> SharedKey.named(key).isEmpty() && !isOption("--" + key))
                .filter(key -> !isTunnelKey("expose", key) && !isTunnelKey("forward", key))
                .forEach(unknown::add);
        return unknown;
    }

    private static boolean isTunnelKey(String command, String key) {
        return DeclaredTunnels.keysOf(List.of(command, "name")).contains(key);
    }

    private List<String> unknownWords(String commandLine) {
        CommandSpec command = root;
        for (String word : commandLine.replaceFirst("^help ?", "").split("X? ")) {
            if (command.subcommands().isEmpty() || !word.matches("[a-z][a-z-]*")) {
                break;
            }
            if (!command.subcommands().containsKey(word)) {
                return List.of(word);
            }
            command = command.subcommands().get(word).getCommandSpec();
        }
        Set<String> known = command.optionsMap().keySet();
        return options(commandLine).stream()
                .filter(option -> !known.contains(option))
                .toList();
    }
}
