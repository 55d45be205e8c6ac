package dev.starling.cli;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.Suggestions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * Selects a subcommand, such as a simulation of {@code simulate}. The model of all subcommands is large, so it is built
 * only if an option precedes the subcommand's name or an error must be explained.
 */
final class SubcommandSelector {
    private final String called;
    private final CliCommand command;
    private final Shell shell;
    private @Nullable CommandLine whole;

    /**
     * Creates a selector for one command.
     *
     * @param called the command's name as typed
     */
    SubcommandSelector(String called, CliCommand command, Shell shell) {
        this.called = called;
        this.command = command;
        this.shell = shell;
    }

    /**
     * The selected subcommand and its arguments.
     *
     * @param line the subcommand's model, or the parent's if no subcommand is named
     */
    record Chosen(CommandLine line, List<String> arguments) {}

    /** Finds the subcommand's name among the arguments. */
    Chosen choose(List<String> arguments) {
        List<String> words = new ArrayList<>(command.rewriteLegacyArguments(arguments));
        boolean mayNameAction = !command.hasDefaultAction()
                || words.stream().anyMatch(word -> command.subcommands().find(word) != null);
        int at = mayNameAction ? nameAt(words) : words.size();
        Commands.Entry part = at < words.size() ? command.subcommands().find(words.get(at)) : null;
        if (part == null) {
            return new Chosen(command.hasDefaultAction() ? own() : whole(), words);
        }
        words.remove(at);
        return new Chosen(
                CommandModel.of(called + " " + part.name(), part.make().apply(shell), shell), words);
    }

    private int nameAt(List<String> words) {
        int at = 0;
        while (at < words.size() && words.get(at).startsWith("-")) {
            if (words.get(at).equals("--")) {
                return at + 1;
            }
            OptionSpec option = whole().getCommandSpec().optionsMap().get(words.get(at));
            at += option != null && option.arity().min() > 0 ? 2 : 1;
        }
        return at;
    }

    private CommandLine own() {
        return CommandModel.of(called, command, shell);
    }

    private CommandLine whole() {
        if (whole == null) {
            whole = CommandModel.withSubcommands(called, command, shell);
        }
        return whole;
    }

    /** Returns the error, extended by the subcommands that accept the unknown option, if there are any. */
    ParameterException explained(UnmatchedArgumentException problem) {
        CommandLine line = problem.getCommandLine();
        String option = Suggestions.unknownOption(problem);
        if (line.getCommandSpec().optionsMap().containsKey(option)) {
            return problem;
        }
        String part = line.getCommandName().substring(line.getCommandName().lastIndexOf(' ') + 1);
        if (command.hasDefaultAction() && takes(own(), option)) {
            String advice = line.<CliCommand>getCommand().adviceForForeignOption();
            return new ParameterException(line, option + " cannot be combined with " + part + "; " + advice, problem);
        }
        List<String> takers = whole().getSubcommands().entrySet().stream()
                .filter(other -> takes(other.getValue(), option))
                .map(Map.Entry::getKey)
                .toList();
        if (takers.isEmpty()) {
            return problem;
        }
        if (line.getCommandName().equals(called)) {
            return new ParameterException(
                    line,
                    option + " requires " + String.join(" or ", takers) + ", as in '" + called + " " + takers.getLast()
                            + "'",
                    problem);
        }
        int last = takers.size() - 1;
        String names = last == 0
                ? takers.getFirst() + " takes"
                : String.join(", ", takers.subList(0, last)) + " and " + takers.get(last) + " take";
        return new ParameterException(line, option + " is not an option of " + part + "; " + names + " it", problem);
    }

    private static boolean takes(CommandLine part, String option) {
        OptionSpec known = part.getCommandSpec().optionsMap().get(option);
        return known != null && !known.hidden();
    }
}
