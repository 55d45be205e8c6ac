package dev.starling.cli;

import dev.starling.cli.address.NamedBootstrapPeers;
import dev.starling.cli.address.PortConverter;
import dev.starling.cli.frame.Audited;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.Suggestions;
import dev.starling.cli.profile.SharedKey;
import dev.starling.cli.tunnel.DeclaredTunnels;
import dev.starling.node.profile.Mistake;
import dev.starling.node.profile.Setting;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Finds unknown tables, unknown keys and invalid values anywhere in the configuration file. */
final class ConfigurationCheck {
    private final Shell shell;
    private final Map<List<String>, CommandLine> models = new HashMap<>();

    ConfigurationCheck(Shell shell) {
        this.shell = shell;
    }

    /** Returns a mistake for each invalid setting. */
    List<Mistake> mistakes(List<Setting> settings) {
        List<Mistake> all = new ArrayList<>();
        for (Setting setting : settings) {
            try {
                check(setting);
            } catch (CommandFailed e) {
                all.add(Mistake.of(setting, String.valueOf(e.getMessage())));
            } catch (PeerException e) {
                all.add(Mistake.of(setting, setting.origin() + ": " + e.getMessage()));
            }
        }
        return all;
    }

    /** Returns the option of one command that a checked setting sets. */
    Optional<OptionSpec> optionOf(Setting setting) {
        return Optional.ofNullable(models.get(setting.table()))
                .map(model -> model.getCommandSpec().findOption("--" + setting.key()));
    }

    private void check(Setting setting) {
        List<String> table = setting.table();
        if (table.isEmpty()) {
            checkShared(setting);
        } else if (DeclaredTunnels.keysOf(table).isEmpty()) {
            checkOption(setting);
        } else if (!setting.key().isEmpty() && !DeclaredTunnels.keysOf(table).contains(setting.key())) {
            throw unknown(setting, DeclaredTunnels.keysOf(table));
        }
    }

    private static void checkShared(Setting setting) {
        SharedKey key = SharedKey.named(setting.key())
                .orElseThrow(() -> unknown(
                        setting,
                        Arrays.stream(SharedKey.values()).map(SharedKey::key).toList()));
        if (!key.isList() && setting.values().size() != 1) {
            throw new CommandFailed(setting.origin() + ": " + setting.key()
                    + " takes one value, not a list; remove the brackets and keep one value");
        }
    }

    private void checkOption(Setting setting) {
        CommandLine model = models.computeIfAbsent(setting.table(), table -> model(setting));
        if (setting.key().isEmpty()) {
            return;
        }
        OptionSpec option = model.getCommandSpec().optionsMap().get("--" + setting.key());
        if (option == null || CliCommand.isCommon(option)) {
            throw unknown(
                    setting,
                    model.getCommandSpec().options().stream()
                            .filter(one -> !CliCommand.isCommon(one) && !one.hidden())
                            .map(one -> one.longestName().replaceFirst("^-+", ""))
                            .toList());
        }
        try {
            List<String> arguments = ConfigurationLoader.asArguments(option, setting);
            model.parseArgs(NamedBootstrapPeers.expand(model.getCommandSpec(), arguments, shell.environment())
                    .toArray(String[]::new));
        } catch (ParameterException e) {
            // Like any number that is out of range, a port is left to the command and to the audit, which lists all of
            // them.
            if (PortConverter.isUsedBy(option)
                    && String.join(",", setting.values()).matches("-?[0-9]+")) {
                return;
            }
            if (Arrays.stream(option.converters()).noneMatch(Audited.class::isInstance)) {
                throw new CommandFailed(setting.origin() + ": " + ParserMessages.of(e, List.of("--" + setting.key())));
            }
        }
    }

    private CommandLine model(Setting setting) {
        List<String> table = setting.table();
        if (table.size() > 2 && !DeclaredTunnels.keysOf(table.subList(0, 2)).isEmpty()) {
            throw new CommandFailed(setting.origin() + ": unknown table [" + String.join(".", table)
                    + "]; a name with a dot needs quotes: [" + table.getFirst() + ".\""
                    + String.join(".", table.subList(1, table.size())) + "\"]");
        }
        Commands known = CommandTable.COMMANDS;
        CliCommand command = null;
        for (String name : setting.table()) {
            Commands.Entry entry = known.find(name);
            if (entry == null || !entry.name().equals(name)) {
                throw new CommandFailed(setting.origin() + ": unknown table [" + String.join(".", setting.table())
                        + "]; a table is named after a command, such as [seed] or [torrent.get]"
                        + Suggestions.sentence(name, known.names()));
            }
            command = entry.make().apply(shell);
            known = CommandTable.hasOneTable(name) ? Commands.NONE : command.subcommands();
        }
        if (command == null) {
            throw new IllegalArgumentException("not in a table: " + setting);
        }
        String called = CommandModel.PROGRAM + " " + String.join(" ", table);
        return CommandTable.hasOneTable(table.getFirst())
                ? CommandModel.withSubcommands(called, command, shell)
                : CommandModel.of(called, command, shell);
    }

    private static CommandFailed unknown(Setting setting, Collection<String> known) {
        String similar = Suggestions.sentence(setting.key(), known);
        String where = setting.table().isEmpty() ? "" : " in [" + String.join(".", setting.table()) + "]";
        String hint;
        if (!similar.isEmpty()) {
            hint = similar;
        } else if (SharedKey.named(setting.key()).isPresent()) {
            hint = "; to set it for all commands, move it above the first table";
        } else if (known.isEmpty()) {
            hint = "; put it into the table of one action, such as [torrent.get]";
        } else {
            hint = "; the keys are " + String.join(", ", known);
        }
        return new CommandFailed(setting.origin() + ": unknown key \"" + setting.key() + "\"" + where + hint);
    }
}
