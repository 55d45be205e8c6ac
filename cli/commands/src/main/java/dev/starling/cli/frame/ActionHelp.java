package dev.starling.cli.frame;

import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The help of a single action of a command.
 *
 * @param name the action's name
 * @param arguments the synopsis of its arguments, with optional ones in brackets
 * @param text its description
 * @param options the longest names of its options, without the common ones
 */
public record ActionHelp(String name, String arguments, String text, Set<String> options) {
    /** Removes the other actions' help from the model. Does nothing if the action is unknown. */
    public static void narrow(CommandSpec whole, String action, List<ActionHelp> all) {
        for (ActionHelp help : all) {
            if (help.name.equals(action)) {
                help.narrow(whole);
            }
        }
    }

    private void narrow(CommandSpec whole) {
        for (OptionSpec option : List.copyOf(whole.options())) {
            if (!CommonOptions.has(option) && !options.contains(option.longestName())) {
                whole.remove(option);
            }
        }
        for (PositionalParamSpec argument : List.copyOf(whole.positionalParameters())) {
            whole.remove(argument);
        }
        UsageMessageSpec usage = whole.usageMessage();
        String called = whole.name() + " " + name;
        usage.header(text);
        usage.description(new String[0]);
        usage.descriptionHeading("");
        usage.customSynopsis(called + (arguments.isEmpty() ? "" : " " + arguments) + " [OPTIONS]");
        usage.footer(Stream.of(usage.footer())
                .filter(example -> (example + " ").contains(called + " "))
                .toArray(String[]::new));
    }
}
