package dev.starling.cli;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.Shell;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Prints the reference of all commands in Markdown, from the same model as the help. docs/build-site inserts it into the site. */
final class CommandReference {
    private final List<CommandSpec> commands = new ArrayList<>();
    private final List<String> sharedRows;
    private final StringBuilder page = new StringBuilder();

    private CommandReference(CommandSpec program) {
        collect(program);
        sharedRows = rows(commands.getFirst()).stream()
                .filter(row -> commands.stream().allMatch(one -> rows(one).contains(row)))
                .toList();
    }

    public static void main(String[] arguments) {
        System.out.print(markdown());
    }

    static String markdown() {
        Shell shell = new Shell(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                OutputStream.nullOutputStream(),
                Map.of(),
                false,
                false,
                new CommandEnvironment());
        return new CommandReference(CommandModel.tree(shell).getCommandSpec()).write();
    }

    private void collect(CommandSpec parent) {
        // picocli also lists a subcommand under each of its aliases.
        for (CommandLine line :
                parent.subcommands().values().stream().distinct().toList()) {
            CommandSpec command = line.getCommandSpec();
            if (!command.subcommands().isEmpty() && command.userObject() instanceof CliCommand whole) {
                whole.narrowHelp(command);
            }
            commands.add(command);
            collect(command);
        }
    }

    private String write() {
        page.append("\n| Command | Purpose |\n|---|---|\n");
        for (CommandSpec command : commands) {
            String name = command.qualifiedName();
            page.append("| [`%s`](#%s) | %s |\n"
                    .formatted(
                            name,
                            name.replace(' ', '-'),
                            cell(command.usageMessage().header())));
        }
        page.append("\n## Options of every command\n");
        table(sharedRows);
        commands.forEach(this::section);
        return page.toString();
    }

    private void section(CommandSpec command) {
        UsageMessageSpec usage = command.usageMessage();
        page.append("\n## ").append(command.qualifiedName()).append("\n\n");
        page.append(escape(String.join(" ", usage.header()))).append('\n');
        if (command.aliases().length > 0) {
            page.append("\nThe command can also be called `%s`.\n".formatted(String.join("` or `", command.aliases())));
        }
        if (usage.footer().length > 0) {
            page.append("\n```sh\n");
            for (String example : usage.footer()) {
                page.append(plain(example).strip()).append('\n');
            }
            page.append("```\n");
        }
        for (String paragraph : usage.description()) {
            if (!paragraph.isBlank()) {
                page.append('\n').append(escape(paragraph).strip()).append('\n');
            }
        }
        table(rows(command).stream().filter(row -> !sharedRows.contains(row)).toList());
    }

    private void table(List<String> rows) {
        if (!rows.isEmpty()) {
            page.append("\n| Argument or option | Meaning |\n|---|---|\n");
            rows.forEach(page::append);
        }
    }

    private static List<String> rows(CommandSpec command) {
        List<ArgSpec> all = new ArrayList<>(command.positionalParameters());
        all.addAll(command.options().stream()
                .sorted(Comparator.comparingInt(OptionSpec::order))
                .toList());
        return all.stream()
                .filter(argument -> !argument.hidden())
                .map(argument ->
                        "| <code>%s</code> | %s |\n".formatted(cell(label(argument)), cell(argument.description())))
                .toList();
    }

    private static String label(ArgSpec argument) {
        if (argument instanceof OptionSpec option) {
            String names = String.join(", ", option.names());
            String value = option.arity().min() == 0 ? "[" + option.paramLabel() + "]" : option.paramLabel();
            return option.arity().max() == 0 ? names : names + " " + value;
        }
        return argument.paramLabel();
    }

    private static String cell(String... lines) {
        return escape(String.join(" ", lines)).replace("|", "&#124;");
    }

    /** Escapes the characters that Markdown would interpret, except within code spans. */
    private static String escape(String marked) {
        List<String> parts = new ArrayList<>();
        for (String part : plain(marked).split("`", -1)) {
            boolean code = parts.size() % 2 == 1;
            parts.add(code ? part : part.replaceAll("[\\\\*\\[]", "\\\\$0").replace("<", "&lt;"));
        }
        return String.join("`", parts);
    }

    private static String plain(String marked) {
        return Ansi.OFF.string(marked.replace("%%", "%").replace("%n", " "));
    }
}
