package dev.starling.cli;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.SecretFile;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.Configuration;
import dev.starling.cli.tunnel.DeclaredTunnels;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.node.profile.Mistake;
import dev.starling.node.profile.Setting;
import dev.starling.peer.PeerException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Finds the configured values that a command would refuse, by giving them to that command's own parser and checks. */
final class ConfigurationAudit {
    private final Shell shell;
    private final Configuration configuration;
    private final Map<Setting, String> problems = new LinkedHashMap<>();

    private ConfigurationAudit(Shell shell, Configuration configuration) {
        this.shell = shell;
        this.configuration = configuration;
    }

    /** Returns the error for each refused setting, in the form in which the command received that setting. */
    static Map<Setting, String> of(Shell shell, Configuration configuration) {
        ConfigurationAudit audit = new ConfigurationAudit(shell, configuration);
        audit.visit(CommandModel.PROGRAM, CommandTable.COMMANDS);
        return audit.problems;
    }

    /** Returns the settings of the file that one command would refuse. */
    static List<Mistake> ofCommand(Shell shell, Configuration configuration, CommandLine model) {
        ConfigurationAudit audit = new ConfigurationAudit(shell, configuration);
        audit.checkOptions(model);
        return audit.problems.entrySet().stream()
                .filter(one -> one.getKey().source() == Setting.Source.FILE)
                .map(one -> Mistake.of(one.getKey(), one.getKey().origin() + ": " + one.getValue()))
                .toList();
    }

    private void visit(String parent, Commands commands) {
        for (Commands.Entry entry : commands.entries()) {
            String name = parent + " " + entry.name();
            CliCommand command = entry.make().apply(shell);
            if (command.subcommands().entries().isEmpty() || command.hasDefaultAction()) {
                CommandLine model = CommandModel.of(name, command, shell);
                checkOptions(model);
                checkTunnels(model, entry.name());
            }
            visit(name, command.subcommands());
        }
    }

    /** A command stops at its first error, so this removes one refused setting after the other. */
    private void checkOptions(CommandLine model) {
        Map<String, Setting> applied = new ConfigurationLoader(shell, model).choose(configuration.inFile());
        while (!applied.isEmpty()) {
            String error = refusal(model, List.of(), applied).orElse(null);
            String option = error == null ? null : cause(model, applied, error).orElse(null);
            if (error == null || option == null) {
                return;
            }
            problems.putIfAbsent(Objects.requireNonNull(applied.remove(option)), error);
        }
    }

    /** Returns an option without which the error does not occur, preferably one that the error names. */
    private Optional<String> cause(CommandLine model, Map<String, Setting> applied, String error) {
        return applied.keySet().stream()
                .sorted(Comparator.comparing(option -> !error.contains(option)))
                .filter(option -> {
                    Map<String, Setting> others = new LinkedHashMap<>(applied);
                    others.remove(option);
                    return !refusal(model, List.of(), others).equals(Optional.of(error));
                })
                .findFirst();
    }

    private void checkTunnels(CommandLine model, String command) {
        Map<List<String>, List<Setting>> tables = configuration.inFile().stream()
                .filter(one -> !DeclaredTunnels.keysOf(one.table()).isEmpty()
                        && one.table().getFirst().equals(command))
                .collect(Collectors.groupingBy(Setting::table));
        for (List<Setting> table : tables.values()) {
            refusal(model, table, Map.of())
                    .ifPresent(error -> problems.put(
                            table.stream()
                                    .filter(one -> error.contains(one.origin() + ","))
                                    .findFirst()
                                    .orElse(table.getFirst()),
                            error));
        }
    }

    private Optional<String> refusal(CommandLine model, List<Setting> tables, Map<String, Setting> applied) {
        CommandLine line = CommandModel.again(model, shell);
        CliCommand command = line.getCommand();
        try {
            new ConfigurationLoader(shell, line).parse(List.of(), applied);
            command.configured(new Configuration(configuration.file(), tables, applied), () -> command);
            command.checkRanges();
            command.checkValues();
            applied.keySet()
                    .forEach(option -> checkFile(command, line.getCommandSpec().findOption(option)));
            return Optional.empty();
        } catch (CommandFailed | ParameterException | PeerException e) {
            return Optional.of("'" + line.getCommandName() + "' refuses this: " + e.getMessage());
        }
    }

    private void checkFile(CliCommand command, OptionSpec option) {
        // A pipe can be read only once.
        if (option.getValue() instanceof Path file && !StagedFile.isPipeOrDevice(file)) {
            if (option.longestName().equals("--key")) {
                KeyFile.read(file, false);
            } else if (option.longestName().endsWith("-secret-file")) {
                SecretFile.read(file, command);
            } else if (option.longestName().equals("--trust") && !Files.isReadable(file)) {
                throw new CommandFailed("--trust: cannot read " + file + "; check the path and the permissions");
            }
        }
    }
}
