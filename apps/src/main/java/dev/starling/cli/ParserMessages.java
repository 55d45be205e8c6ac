package dev.starling.cli;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Suggestions;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/** Rewords picocli's errors, which speak of Java types and argument indexes, in the terms of the help. */
final class ParserMessages {
    private static final String INVALID = "(?s)Invalid value for .*?: ";
    private static final Pattern NUMBER = Pattern.compile(INVALID + "'(.*)' is not an? (int|long|short|double|float)");
    private static final Pattern CHOICE = Pattern.compile(INVALID + "expected one of \\[(.*?)] .*but was '(.*)'");
    private static final Pattern EXTRA =
            Pattern.compile("(?s)Unmatched arguments? (?:at|from) index \\d+: '(.*?)'(?:, '.*)?");

    private ParserMessages() {}

    /**
     * Returns the message for an error.
     *
     * @param typed the arguments, from which it learns which of an option's names was used
     */
    static String of(ParameterException error, List<String> typed) {
        String message = String.valueOf(error.getMessage());
        ArgSpec argument = error.getArgSpec();
        Matcher number = NUMBER.matcher(message);
        if (argument != null && number.matches()) {
            String value = number.group(1);
            if (value.matches("[+-]?[0-9]+")) {
                return name(argument, typed) + " is out of range: " + value + "; choose a number closer to 0";
            }
            boolean whole =
                    !number.group(2).equals("double") && !number.group(2).equals("float");
            return name(argument, typed) + " must be " + (whole ? "a whole number such as 10" : "a number such as 0.5")
                    + ", not \"" + value + "\"";
        }
        Matcher choice = CHOICE.matcher(message);
        if (argument != null && choice.matches()) {
            return name(argument, typed) + " must be one of " + choices(choice.group(1)) + ", not \"" + choice.group(2)
                    + "\"";
        }
        Matcher extra = EXTRA.matcher(message);
        if (extra.matches()) {
            Optional<String> advice = error.getCommandLine().getCommandSpec().userObject() instanceof CliCommand command
                    ? command.adviceForExtraArgument()
                    : Optional.empty();
            return "unexpected argument \"" + extra.group(1) + "\"; "
                    + advice.orElse(
                            error.getCommandLine()
                                            .getCommandSpec()
                                            .positionalParameters()
                                            .isEmpty()
                                    ? "this command takes only options, so put the option's name before it"
                                    : "remove it, or put quotes around an argument that contains spaces")
                    + Suggestions.forOption(error);
        }
        return message.replaceFirst(
                        "^Invalid value for positional parameter at index \\S+ \\((\\S+)\\): ", "invalid $1: ")
                + Suggestions.forOption(error);
    }

    private static String name(ArgSpec argument, List<String> typed) {
        if (!(argument instanceof OptionSpec option)) {
            return "invalid " + argument.paramLabel() + ": it";
        }
        return Arrays.stream(option.names())
                .filter(name -> name.startsWith("--"))
                .filter(name -> typed.stream().anyMatch(word -> word.equals(name) || word.startsWith(name + "=")))
                .findFirst()
                .orElseGet(option::longestName);
    }

    /** picocli lists both an enum constant's name and its text, such as KAD_DHT and kad-dht. */
    private static String choices(String listed) {
        List<String> all = Arrays.stream(listed.split(", "))
                .map(name -> name.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        return String.join(
                ", ",
                all.stream()
                        .filter(name -> !name.contains("_") || !all.contains(name.replace('_', '-')))
                        .toList());
    }
}
