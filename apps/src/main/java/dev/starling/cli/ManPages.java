package dev.starling.cli;

import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** Generates the manual pages that packages install, from the same model as the help. */
final class ManPages {
    private static final String SECTION = ".1";

    private final String version;

    private ManPages(String version) {
        this.version = version;
    }

    /** Writes one page for the program and one for each command into a folder. */
    static void write(Path folder, Shell shell) throws IOException {
        Files.createDirectories(folder);
        for (Map.Entry<String, String> page : all(shell).entrySet()) {
            Files.writeString(folder.resolve(page.getKey()), page.getValue());
        }
    }

    /** Returns the pages by file name. */
    static Map<String, String> all(Shell shell) {
        ManPages pages = new ManPages(BuildInfo.load().version());
        Map<String, String> texts = new TreeMap<>();
        pages.add(CommandModel.tree(shell).getCommandSpec(), texts);
        return texts;
    }

    private void add(CommandSpec command, Map<String, String> texts) {
        if (!command.subcommands().isEmpty() && command.userObject() instanceof CliCommand whole) {
            whole.narrowHelp(command);
        }
        texts.put(name(command) + SECTION, page(command));
        subcommands(command).forEach(below -> add(below.getCommandSpec(), texts));
    }

    /** Returns each subcommand once, although picocli also lists it under its aliases. */
    private static List<CommandLine> subcommands(CommandSpec command) {
        return command.subcommands().values().stream().distinct().toList();
    }

    /** Returns the page's name in git's style, such as {@code starling-torrent-get}. */
    private static String name(CommandSpec command) {
        return command.qualifiedName("-");
    }

    private String page(CommandSpec command) {
        String name = name(command);
        UsageMessageSpec usage = command.usageMessage();
        List<String> lines = new ArrayList<>();
        lines.add(".TH \"" + name.toUpperCase(Locale.ROOT) + "\" 1 \"\" \"starling " + version + "\" \"Starling\"");
        // Turn off hyphenation and justification, so that commands and addresses can be copied.
        lines.add(".nh");
        lines.add(".ad l");
        lines.add(".SH NAME");
        lines.add(name + " \\- " + text(String.join(" ", usage.header())));
        lines.add(".SH SYNOPSIS");
        lines.add("\\fB" + text(command.qualifiedName()) + "\\fR " + synopsis(command));
        if (usage.description().length > 0) {
            lines.add(".SH DESCRIPTION");
            for (String paragraph : usage.description()) {
                lines.add(paragraph.isEmpty() ? ".PP" : text(paragraph));
                lines.add(".br");
            }
        }
        commands(command, lines);
        arguments(command, lines);
        lines.add(".SH OPTIONS");
        for (OptionSpec option : sorted(command.options())) {
            if (!option.hidden()) {
                item(names(option), option.description(), lines);
            }
        }
        lines.add(".SH EXIT STATUS");
        usage.exitCodeList().forEach((code, meaning) -> item(code.strip(), new String[] {meaning}, lines));
        examples(usage, lines);
        return String.join("\n", lines) + "\n";
    }

    private static String synopsis(CommandSpec command) {
        String arguments = command.positionalParameters().stream()
                .filter(argument -> !argument.hidden())
                .map(argument ->
                        argument.arity().min() == 0 ? "[" + argument.paramLabel() + "]" : argument.paramLabel())
                .collect(Collectors.joining(" "));
        return text(command.subcommands().isEmpty()
                        ? "[OPTIONS] " + arguments
                        : command.usageMessage().synopsisSubcommandLabel() + " [OPTIONS]")
                .strip();
    }

    private static void commands(CommandSpec command, List<String> lines) {
        if (!command.subcommands().isEmpty()) {
            lines.add(".SH COMMANDS");
            for (CommandLine below : subcommands(command)) {
                CommandSpec one = below.getCommandSpec();
                item("\\fB" + text(name(one)) + "\\fR(1)", one.usageMessage().header(), lines);
            }
        }
    }

    private static void arguments(CommandSpec command, List<String> lines) {
        if (!command.positionalParameters().isEmpty()) {
            lines.add(".SH ARGUMENTS");
            for (PositionalParamSpec argument : command.positionalParameters()) {
                item("\\fI" + text(argument.paramLabel()) + "\\fR", argument.description(), lines);
            }
        }
    }

    private static void examples(UsageMessageSpec usage, List<String> lines) {
        if (usage.footer().length > 0) {
            lines.add(".SH EXAMPLES");
            lines.add(".nf");
            for (String example : usage.footer()) {
                lines.add(text(example.strip()));
            }
            lines.add(".fi");
        }
    }

    /** Returns the options in the order of the help. */
    private static List<OptionSpec> sorted(List<OptionSpec> options) {
        return options.stream()
                .sorted(Comparator.comparingInt(OptionSpec::order))
                .toList();
    }

    private static String names(OptionSpec option) {
        String names = Arrays.stream(option.names())
                .map(name -> "\\fB" + text(name) + "\\fR")
                .collect(Collectors.joining(", "));
        return option.arity().max() == 0 ? names : names + " \\fI" + text(option.paramLabel()) + "\\fR";
    }

    private static void item(String tag, String[] description, List<String> lines) {
        lines.add(".TP");
        lines.add(tag);
        lines.add(text(String.join(" ", description)));
    }

    /** Removes markup and escapes the characters that roff would interpret. */
    private static String text(String marked) {
        String plain = Ansi.OFF.string(marked.replace("%%", "%").replace("%n", " "));
        String escaped = plain.replace("\\", "\\e")
                .replace("-", "\\-")
                .replace("'", "\\(aq")
                .replace("`", "\\(ga")
                .replace("^", "\\(ha")
                .replace("~", "\\(ti")
                // JSON has no spaces, so allow a line break after each comma.
                .replace("\",\"", "\",\\:\"");
        return escaped.startsWith(".") ? "\\&" + escaped : escaped;
    }
}
