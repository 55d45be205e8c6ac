package dev.starling.cli;

import static dev.starling.cli.profile.OptionTrait.GRANTS_ACCESS;
import static dev.starling.cli.profile.OptionTrait.RESTRICTS_ACCESS;

import dev.starling.cli.address.NamedBootstrapPeers;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.profile.FleetBootstrap;
import dev.starling.cli.profile.ProfileUse;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.profile.Strictness;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.FleetFile;
import dev.starling.node.profile.Mistake;
import dev.starling.node.profile.ProfileFiles;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.Setting;
import dev.starling.node.profile.TomlContent;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Fills the options that a command line does not give from the environment and the configuration file. The values are
 * parsed as further arguments, so they have the same syntax and checks as flags.
 */
final class ConfigurationLoader {
    /** Options that exclude each other, so that the one from the stronger source hides the other. */
    private static final Map<String, String> RIVALS = Map.of(
            "--key",
            "--state",
            "--state",
            "--key",
            "--allow",
            "--public",
            "--public",
            "--allow",
            "--local",
            "--stdio",
            "--stdio",
            "--local");

    /** Without one of these, a command would run as another peer. */
    private static final Set<String> IDENTITY_KEYS = Set.of("key", "state");

    /** A command that goes through a running {@code up} does not use these options. */
    private static final Set<String> NETWORK_OPTIONS =
            Set.of("--bootstrap", "--mdns", "--private", "--relay-url", "--transit-helper");

    private final Shell shell;
    private final CommandLine line;
    /** The command's name, followed by its action if that has a table of its own. */
    private final List<String> command;

    /** Creates a loader for a command whose flags have been parsed. */
    ConfigurationLoader(Shell shell, CommandLine line) {
        this.shell = shell;
        this.line = line;
        List<String> words = List.of(line.getCommandName().split(" "));
        command = words.subList(1, CommandTable.hasOneTable(words.get(1)) ? 2 : words.size());
    }

    /** Gives a command the settings with which it would start, or throws its error. */
    static <C extends CliCommand> C load(String name, C command, List<String> arguments) {
        CommandLine line = CommandModel.of(CommandModel.PROGRAM + " " + name, command, command.shell());
        line.parseArgs(arguments.toArray(String[]::new));
        command.configured(
                new ConfigurationLoader(command.shell(), line).apply(arguments, /* reload= */ false, _ -> {}),
                () -> command);
        command.checkRanges();
        return command;
    }

    /**
     * Reads the configuration and parses the command again with it.
     *
     * @param reload whether the command is already running
     * @param warnings receives the first mistake that does not stop the command, but may have been meant for it
     * @throws CommandFailed with the origin of a mistake that stops the command
     */
    Configuration apply(List<String> arguments, boolean reload, Consumer<String> warnings) {
        Strictness strictness = line.<CliCommand>getCommand().strictness();
        boolean tolerant = strictness == Strictness.IDENTITY_ONLY;
        Optional<Path> file = file().filter(path -> !(reload && tolerant) || ProfileFiles.mayExist(path));
        TomlContent content = file.map(this::read).orElse(TomlContent.NONE);
        if (tolerant) {
            content = withRefusedValues(file, content);
        }
        Map<String, Setting> applied = choose(withFleetSeeds(content.valid()));
        MistakeScope scope =
                new MistakeScope(command, key -> isOverridden("--" + key, applied), unsetRestrictions(applied));
        List<Mistake> own = content.mistakes().stream()
                .filter(mistake -> strictness == Strictness.WHOLE_FILE || scope.includes(mistake))
                .toList();
        for (Mistake mistake : own) {
            if (!tolerant || (!reload && IDENTITY_KEYS.contains(mistake.key()))) {
                throw new CommandFailed(mistake.message());
            }
        }
        if (!tolerant) {
            content.mistakes().stream()
                    .filter(scope::mayInclude)
                    .findFirst()
                    .ifPresent(
                            mistake -> warnings.accept("ignoring a part of the configuration: " + mistake.message()));
        }
        if (!applied.isEmpty()) {
            parse(arguments, applied);
        }
        return new Configuration(file, content, applied, own);
    }

    private List<Setting> withFleetSeeds(List<Setting> inFile) {
        return UserFolders.of(shell.environment())
                .filter(_ -> line.getCommandSpec().findOption("--bootstrap") != null)
                .filter(_ ->
                        line.<CliCommand>getCommand().namedConfigurationFile().isEmpty())
                .map(folders -> FleetBootstrap.apply(inFile, new FleetFile(folders)))
                .orElse(inFile);
    }

    private TomlContent read(Path file) {
        try {
            TomlContent content = TomlContent.read(file);
            return content.with(new ConfigurationCheck(shell).mistakes(content.valid()));
        } catch (PeerException e) {
            if (line.<CliCommand>getCommand().namedConfigurationFile().isPresent() && !Files.isRegularFile(file)) {
                throw e;
            }
            return TomlContent.NONE.with(
                    List.of(new Mistake(Mistake.Kind.UNREADABLE, List.of(), "", String.valueOf(e.getMessage()))));
        }
    }

    /** Removing a value from the command's table uncovers the one for all commands, which is then checked too. */
    private TomlContent withRefusedValues(Optional<Path> file, TomlContent content) {
        List<Mistake> refused =
                ConfigurationAudit.ofCommand(shell, new Configuration(file, content.valid(), Map.of()), line).stream()
                        .filter(mistake -> !IDENTITY_KEYS.contains(mistake.key()))
                        .toList();
        return refused.isEmpty() ? content : withRefusedValues(file, content.with(refused));
    }

    private boolean isOverridden(String option, Map<String, Setting> applied) {
        Setting setting = applied.get(option);
        return isFlag(option)
                || isFlag(RIVALS.getOrDefault(option, option))
                || (setting != null && setting.source() == Setting.Source.ENVIRONMENT)
                || (NETWORK_OPTIONS.contains(option) && usesRunningUp());
    }

    private boolean usesRunningUp() {
        boolean reachesContact = command.equals(List.of("forward"))
                || isFlag("--with")
                || isFlag("--from")
                || (isFlag("--to")
                        && Contacts.isName(line.getCommandSpec()
                                .findOption("--to")
                                .originalStringValues()
                                .getLast()));
        Optional<UserFolders> profile = UserFolders.of(shell.environment());
        if (!reachesContact || profile.isEmpty() || isFlag("--key") || isFlag("--state")) {
            return false;
        }
        try (RunningCommands running = new RunningCommands(profile.get())) {
            return running.others().stream().anyMatch(other -> other.rank() == RunningCommand.Rank.UP);
        }
    }

    private List<String> unsetRestrictions(Map<String, Setting> applied) {
        Predicate<String> isSet = option -> isFlag(option) || applied.containsKey(option);
        // One secret closes a room, and a private chat has no room.
        boolean closed = Stream.of("--secret-file", "--with").anyMatch(isSet);
        return line.getCommandSpec().options().stream()
                .filter(RESTRICTS_ACCESS::isDeclaredBy)
                .map(OptionSpec::longestName)
                .filter(option -> !closed && !isSet.test(option))
                .map(option -> option.substring("--".length()))
                .toList();
    }

    private Optional<Path> file() {
        Optional<Path> named = line.<CliCommand>getCommand().namedConfigurationFile();
        if (named.isPresent()) {
            // init creates the file.
            return named.filter(path -> !command.equals(List.of("init")) || Files.exists(path));
        }
        if (shell.environment().containsKey("STARLING_CONFIG") && controlsAccess()) {
            throw new CommandFailed(
                    "STARLING_CONFIG is set but empty; give it the path of a file, or unset it to use the profile's file");
        }
        return UserFolders.of(shell.environment()).map(UserFolders::configFile).filter(ProfileFiles::mayExist);
    }

    /** Returns whether the wrong file could make this command admit more peers. */
    private boolean controlsAccess() {
        return line.getCommandSpec().options().stream()
                .anyMatch(option -> RESTRICTS_ACCESS.isDeclaredBy(option) || GRANTS_ACCESS.isDeclaredBy(option));
    }

    /** Returns the setting that applies to each option, by the option's longest name. */
    Map<String, Setting> choose(List<Setting> inFile) {
        Map<String, Setting> chosen = new LinkedHashMap<>();
        for (OptionSpec option : line.getCommandSpec().options()) {
            String name = option.longestName();
            if (!CliCommand.isCommon(option) && !isFlag(name) && !isFlag(RIVALS.getOrDefault(name, name))) {
                strongest(option, inFile)
                        .or(() -> emptyRestriction(option))
                        .ifPresent(setting -> chosen.put(name, setting));
            }
        }
        RIVALS.forEach((name, rival) -> {
            Setting one = chosen.get(name);
            Setting other = chosen.get(rival);
            if (one != null && other != null && rank(one) < rank(other)) {
                chosen.remove(rival);
            }
        });
        return chosen;
    }

    /** An empty variable usually counts as not set, but it is also the result of a failed {@code $(cat FILE)}. */
    private Optional<Setting> emptyRestriction(OptionSpec option) {
        List<String> path = path(command, option);
        return RESTRICTS_ACCESS.isDeclaredBy(option) && shell.environment().containsKey(Setting.variable(path))
                ? Optional.of(new Setting(
                        path, List.of(), Setting.Source.ENVIRONMENT, "the variable " + Setting.variable(path)))
                : Optional.empty();
    }

    private static int rank(Setting setting) {
        return (setting.source() == Setting.Source.FILE ? 2 : 0)
                + (setting.table().isEmpty() ? 1 : 0);
    }

    private boolean isFlag(String option) {
        ParseResult parsed = line.getParseResult();
        if (parsed == null) {
            return false;
        }
        // picocli does not record the match of an option that consumes its own values.
        OptionSpec spec = line.getCommandSpec().findOption(option);
        if (spec == null || spec.parameterConsumer() == null) {
            return parsed.hasMatchedOption(option);
        }
        return parsed.originalArgs().stream()
                .takeWhile(argument -> !argument.equals("--"))
                .anyMatch(argument -> argument.equals(option) || argument.startsWith(option + "="));
    }

    private Optional<Setting> strongest(OptionSpec option, List<Setting> inFile) {
        List<String> path = path(command, option);
        String key = path.getLast();
        ProfileUse use = CommandTable.profileUse(command.getFirst());
        Optional<SharedKey> shared = SharedKey.named(key).filter(use::includes);
        return SharedKey.fromVariable(shell.environment(), Setting.variable(path), path, option.isMultiValue())
                .or(() -> shared.flatMap(
                        one -> one.fromEnvironment(shell.environment()).map(found -> use.usable(one, found))))
                .or(() -> inFile.stream()
                        .filter(setting -> setting.table().equals(command)
                                && List.of(option.names()).contains("--" + setting.key()))
                        .findFirst())
                .or(() -> shared.flatMap(one -> inFile.stream()
                        .filter(setting -> setting.path().equals(List.of(key)))
                        .findFirst()
                        .map(found -> use.usable(one, found))));
    }

    /** Parses the arguments together with the settings. */
    void parse(List<String> arguments, Map<String, Setting> applied) {
        int end = arguments.contains("--") ? arguments.indexOf("--") : arguments.size();
        List<String> all = new ArrayList<>(arguments.subList(0, end));
        applied.forEach(
                (name, setting) -> all.addAll(asArguments(line.getCommandSpec().findOption(name), setting)));
        all.addAll(arguments.subList(end, arguments.size()));
        try {
            line.parseArgs(NamedBootstrapPeers.expand(line.getCommandSpec(), all, shell.environment())
                    .toArray(String[]::new));
        } catch (ParameterException e) {
            String message = ParserMessages.of(e, all);
            throw new CommandFailed(message + origins(message, applied));
        }
    }

    /** Returns the arguments that give an option a setting's value. */
    static List<String> asArguments(OptionSpec option, Setting setting) {
        String name = option.longestName();
        if (RESTRICTS_ACCESS.isDeclaredBy(option)
                && setting.source() == Setting.Source.ENVIRONMENT
                && setting.values().isEmpty()) {
            throw new CommandFailed(
                    setting.origin() + " is set but empty; give it a value, or unset it to run without " + name);
        }
        if (!option.isMultiValue() && setting.values().size() != 1) {
            throw new CommandFailed(setting.origin() + ": " + setting.key()
                    + " takes one value, not a list; remove the brackets and keep one value");
        }
        if (option.arity().min() > 0) {
            return setting.values().stream()
                    .map(value -> name + "=" + (option.type() == Path.class ? besideFile(value, setting) : value))
                    .toList();
        }
        String value = setting.values().isEmpty() ? "false" : setting.values().getFirst();
        return switch (value.toLowerCase(Locale.ROOT)) {
            case "true" -> List.of(name);
            case "false" -> List.of();
            default -> {
                if (option.arity().max() == 0) {
                    throw new CommandFailed(
                            setting.origin() + ": " + setting.key() + " must be true or false, not \"" + value + "\"");
                }
                yield List.of(name + "=" + value);
            }
        };
    }

    /** A relative path in the file refers to the file's folder, because commands run in any folder. */
    private static String besideFile(String path, Setting setting) {
        if (path.isEmpty() || HomeFolder.isNamedBy(path) || setting.folder().isEmpty()) {
            return path;
        }
        if (path.equals("true") || path.equals("false")) {
            throw new CommandFailed(setting.origin() + ": " + setting.key() + " takes a path, not " + path
                    + "; give the path in quotes, or delete the line");
        }
        try {
            return HomeFolder.expand(path, Map.of(), setting.folder().get()).toString();
        } catch (InvalidPathException e) {
            throw new CommandFailed(setting.origin() + ": " + setting.key() + ": \"" + path + "\" is not a valid path: "
                    + e.getReason());
        }
    }

    /** Returns the environment variables that set an option of one command. This builds the model of every command. */
    static List<Setting> commandVariables(Shell shell) {
        List<Setting> all = new ArrayList<>();
        collectVariables(CommandModel.tree(shell), List.of(), shell, all);
        return all;
    }

    private static void collectVariables(CommandLine model, List<String> table, Shell shell, List<Setting> all) {
        boolean hasTable =
                model.getSubcommands().isEmpty() || (!table.isEmpty() && CommandTable.hasOneTable(table.getFirst()));
        model.getSubcommands().forEach((name, below) -> {
            if (!hasTable && name.equals(below.getCommandName())) {
                collectVariables(
                        below, Stream.concat(table.stream(), Stream.of(name)).toList(), shell, all);
            }
        });
        for (OptionSpec option : model.getCommandSpec().options()) {
            if (hasTable && !CliCommand.isCommon(option)) {
                List<String> path = path(table, option);
                SharedKey.fromVariable(shell.environment(), Setting.variable(path), path, option.isMultiValue())
                        .ifPresent(all::add);
            }
        }
    }

    private static List<String> path(List<String> table, OptionSpec option) {
        return Stream.concat(table.stream(), Stream.of(option.longestName().replaceFirst("^-+", "")))
                .toList();
    }

    /** Returns a sentence about each configured option that an error message names, or an empty string. */
    static String origins(String message, Map<String, Setting> applied) {
        StringBuilder text = new StringBuilder();
        applied.forEach((name, setting) -> {
            boolean named = message.matches("(?s).*" + name + "(?![a-z-]).*")
                    || setting.values().stream().anyMatch(value -> message.contains("\"" + value + "\""));
            if (named) {
                text.append(" (")
                        .append(name)
                        .append(" comes from ")
                        .append(setting.origin())
                        .append(')');
            }
        });
        return text.toString();
    }
}
