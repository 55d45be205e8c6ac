package dev.starling.cli;

import dev.starling.cli.address.ContactAware;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.CommonOptions;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.HelpLayout;
import dev.starling.cli.frame.PathConverter;
import dev.starling.cli.frame.Shell;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import picocli.CommandLine;
import picocli.CommandLine.Help.Column;
import picocli.CommandLine.Help.TextTable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Builds picocli's command models: a single command to run it, or all commands for the overview and for completion. */
final class CommandModel {
    static final String PROGRAM = "starling";

    private static final int WIDTH_MIN = 60;
    private static final int WIDTH_MAX = 100;

    /** Examples come before the options, because users look for them first. */
    private static final List<String> HELP_SECTIONS = List.of(
            UsageMessageSpec.SECTION_KEY_HEADER_HEADING,
            UsageMessageSpec.SECTION_KEY_HEADER,
            UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
            UsageMessageSpec.SECTION_KEY_SYNOPSIS,
            UsageMessageSpec.SECTION_KEY_FOOTER_HEADING,
            UsageMessageSpec.SECTION_KEY_FOOTER,
            UsageMessageSpec.SECTION_KEY_DESCRIPTION_HEADING,
            UsageMessageSpec.SECTION_KEY_DESCRIPTION,
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING,
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
            UsageMessageSpec.SECTION_KEY_PARAMETER_LIST_HEADING,
            UsageMessageSpec.SECTION_KEY_PARAMETER_LIST,
            UsageMessageSpec.SECTION_KEY_OPTION_LIST_HEADING,
            UsageMessageSpec.SECTION_KEY_OPTION_LIST,
            UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST_HEADING,
            UsageMessageSpec.SECTION_KEY_EXIT_CODE_LIST);

    /** The description comes last, because it says where to find the rest. */
    private static final List<String> SHORT_OVERVIEW_SECTIONS = List.of(
            UsageMessageSpec.SECTION_KEY_HEADER,
            UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
            UsageMessageSpec.SECTION_KEY_SYNOPSIS,
            UsageMessageSpec.SECTION_KEY_FOOTER_HEADING,
            UsageMessageSpec.SECTION_KEY_FOOTER,
            UsageMessageSpec.SECTION_KEY_COMMAND_LIST,
            UsageMessageSpec.SECTION_KEY_DESCRIPTION_HEADING,
            UsageMessageSpec.SECTION_KEY_DESCRIPTION);

    private CommandModel() {}

    /** Builds the model of one command under the name by which it was invoked. */
    static CommandLine of(String called, CliCommand command, Shell shell) {
        CommandLine line = new CommandLine(command, new Factory(shell)).setCommandName(called);
        CommandSpec model = line.getCommandSpec();
        Map<String, String> descriptions = command.optionDescriptions();
        if (!descriptions.isEmpty()) {
            // Every option is added again, which preserves their sequence.
            for (OptionSpec option : List.copyOf(model.options())) {
                String description = descriptions.get(option.longestName());
                model.remove(option);
                model.addOption(
                        description == null
                                ? option
                                : option.toBuilder().description(description).build());
            }
        }
        return configure(line, shell);
    }

    /** Creates converters, and gives the environment to those that look up contacts. */
    private record Factory(Shell shell) implements CommandLine.IFactory {
        @Override
        public <K> K create(Class<K> type) throws Exception {
            K made = CommandLine.defaultFactory().create(type);
            if (made instanceof ContactAware converter) {
                converter.environment(shell.environment());
            }
            return made;
        }
    }

    /** Builds a new instance of the command of a model, with no option set. */
    static CommandLine again(CommandLine line, Shell shell) {
        List<String> words = List.of(line.getCommandName().split(" "));
        Commands known = CommandTable.COMMANDS;
        CliCommand command = new RootCommand(shell);
        for (String name : words.subList(1, words.size())) {
            command = Objects.requireNonNull(known.find(name)).make().apply(shell);
            known = command.subcommands();
        }
        return of(line.getCommandName(), command, shell);
    }

    /**
     * Builds a command with its subcommands. It also accepts their options, which may precede the subcommand's name.
     */
    static CommandLine withSubcommands(String called, CliCommand command, Shell shell) {
        CommandLine line = of(called, command, shell);
        CommandSpec model = line.getCommandSpec();
        for (Commands.Entry part : command.subcommands().entries()) {
            CommandLine below = withSubcommands(part.name(), part.make().apply(shell), shell);
            line.addSubcommand(part.name(), below);
            for (OptionSpec option : below.getCommandSpec().options()) {
                if (Collections.disjoint(model.optionsMap().keySet(), List.of(option.names()))) {
                    model.addOption(OptionSpec.builder(option).build());
                }
            }
        }
        return line;
    }

    /** Builds the program without its commands. */
    static CommandLine root(Shell shell) {
        return configure(new CommandLine(new RootCommand(shell)).setCommandName(PROGRAM), shell);
    }

    /** Builds the program with all top-level commands, for {@code starling help}. */
    static CommandLine overview(Shell shell) {
        return withGroups(CommandTable.GROUPS, shell);
    }

    /** Builds the program with only its examples and common commands, for {@code starling --help}. */
    static CommandLine shortOverview(Shell shell) {
        CommandLine root = withGroups(List.of(CommandTable.COMMON), shell);
        root.getCommandSpec()
                .usageMessage()
                .description(
                        "'starling help' lists all commands and shared options.",
                        "'starling COMMAND --help' explains one command.");
        return root.setHelpSectionKeys(SHORT_OVERVIEW_SECTIONS);
    }

    private static CommandLine withGroups(List<CommandTable.Group> groups, Shell shell) {
        CommandLine root = root(shell);
        for (CommandTable.Group group : groups) {
            for (Commands.Entry entry : group.entries()) {
                root.addSubcommand(entry.name(), of(entry.name(), entry.make().apply(shell), shell));
            }
        }
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST_HEADING, help -> "");
        root.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> groupedCommands(groups, help));
        return root;
    }

    private static String groupedCommands(List<CommandTable.Group> groups, CommandLine.Help help) {
        int nameWidth = help.commandSpec().subcommands().keySet().stream()
                .mapToInt(String::length)
                .max()
                .orElse(0);
        StringBuilder text = new StringBuilder();
        for (CommandTable.Group group : groups) {
            TextTable table = TextTable.forColumns(
                    help.colorScheme(),
                    new Column(nameWidth + 2, 2, Column.Overflow.SPAN),
                    new Column(help.commandSpec().usageMessage().width() - nameWidth - 2, 2, Column.Overflow.WRAP));
            for (Commands.Entry entry : group.entries()) {
                CommandLine command =
                        Objects.requireNonNull(help.commandSpec().subcommands().get(entry.name()));
                table.addRowValues(
                        help.colorScheme().commandText(entry.name()),
                        help.colorScheme()
                                .text(command.getCommandSpec().usageMessage().header()[0]));
            }
            text.append(help.createHeading("%n@|bold " + group.heading() + ":|@%n"))
                    .append(table);
        }
        return text.toString();
    }

    /** Builds the program with all commands and subcommands. */
    static CommandLine tree(Shell shell) {
        CommandLine root = root(shell);
        for (Commands.Entry entry : CommandTable.COMMANDS.entries()) {
            root.addSubcommand(
                    entry.name(),
                    withSubcommands(entry.name(), entry.make().apply(shell), shell),
                    entry.aliases().toArray(String[]::new));
        }
        return root;
    }

    /** Returns the terminal's width if it is known, but at most 100 columns, because longer lines are hard to read. */
    private static int width(String columns) {
        return columns.matches("[0-9]{1,4}") ? Math.clamp(Integer.parseInt(columns), WIDTH_MIN, WIDTH_MAX) : WIDTH_MAX;
    }

    private static String examples(CommandLine.Help help) {
        StringBuilder all = new StringBuilder();
        for (String line : help.commandSpec().usageMessage().footer()) {
            all.append(help.ansi().string(line.replace("%%", "%"))).append(System.lineSeparator());
        }
        return all.toString();
    }

    /** Returns the options that every command has. */
    static CommonOptions common(CommandLine line) {
        CliCommand command = line.getCommand();
        return command.common();
    }

    private static CommandLine configure(CommandLine line, Shell shell) {
        line.registerConverter(Path.class, new PathConverter(shell));
        line.setCaseInsensitiveEnumValuesAllowed(true);
        // An argument that begins with @ is message text, not the name of an argument file.
        line.setExpandAtFiles(false);
        line.setHelpFactory(HelpLayout::new);
        line.setHelpSectionKeys(HELP_SECTIONS);
        UsageMessageSpec usage = line.getCommandSpec().usageMessage();
        usage.width(width(shell.environment().getOrDefault("COLUMNS", "")));
        // Examples are not wrapped, so that they can be copied.
        line.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_FOOTER, CommandModel::examples);
        usage.sortOptions(false);
        usage.abbreviateSynopsis(true);
        usage.synopsisHeading("%n@|bold Usage:|@ ");
        usage.footerHeading("%n@|bold Examples:|@%n");
        usage.descriptionHeading("%n");
        usage.parameterListHeading("%n@|bold Arguments:|@%n");
        usage.optionListHeading("%n@|bold Options:|@%n");
        usage.commandListHeading("%n@|bold Commands:|@%n");
        usage.exitCodeListHeading("%n@|bold Exit codes:|@%n");
        usage.exitCodeList(ExitCode.documented());
        return line;
    }
}
