package dev.starling.cli.frame;

import dev.starling.internal.core.text.Texts;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * A whole command line that a user has pasted where only its argument was expected.
 *
 * @param argument the command's argument, without the shell's quotes
 * @param hasOptions whether the command line has options; the running command was given all of them too
 */
public record PastedCommand(String argument, boolean hasOptions) {
    private static final Pattern PROGRAM = Pattern.compile("(?i)(?:\\$ )?(?:\\S*/)?(?:starling|wormhole\\S*)\\s+");
    private static final Pattern QUOTED = Pattern.compile("'([^']*)'|\"([^\"]*)\"|\\\\(['\"&? ])");
    /** A shell word. A quote that is never closed counts as an ordinary character. */
    private static final Pattern WORD = Pattern.compile("(?:" + QUOTED.pattern() + "|\\S)++");

    /**
     * Parses a text as a command line of the running command.
     *
     * @param names a regular expression for the words that name the command, such as {@code get|receive}
     * @return empty if the text is not such a command line, or has no argument
     * @throws picocli.CommandLine.ParameterException if the text has an option that the running command was not given
     *     with the same value
     */
    public static Optional<PastedCommand> parse(String text, String names, CliCommand running) {
        String line = Texts.pasted(text);
        Matcher program = PROGRAM.matcher(line);
        if (!program.lookingAt()) {
            return Optional.empty();
        }
        Deque<String> words = words(line.substring(program.end()));
        List<String> operands = new ArrayList<>();
        Set<String> lost = new LinkedHashSet<>();
        boolean hasOptions = false;
        while (!words.isEmpty()) {
            String word = words.remove();
            if (word.matches("(?s)--?[A-Za-z].*")) {
                hasOptions = true;
                String[] option = word.split("=", 2);
                if (option.length == 2) {
                    words.addFirst(option[1]);
                }
                if (!takeOption(option[0], words, running.model())) {
                    lost.add(option[0]);
                }
            } else if (!word.equals("--")) {
                operands.add(word);
            }
        }
        Matcher command =
                Pattern.compile("(?is)(?:^| )(?:" + names + ") (?<argument>.+)").matcher(String.join(" ", operands));
        if (!command.find()) {
            return Optional.empty();
        }
        if (!lost.isEmpty()) {
            throw running.usage("the pasted text is a whole command, and its " + String.join(", ", lost)
                    + " would be lost here; run that command as it stands, instead of passing it as an argument");
        }
        return Optional.of(new PastedCommand(command.group("argument"), hasOptions));
    }

    private static Deque<String> words(String line) {
        Deque<String> words = new ArrayDeque<>();
        // Only one of the three groups matches, and the others are replaced with nothing.
        WORD.matcher(line)
                .results()
                .forEach(word -> words.add(QUOTED.matcher(word.group()).replaceAll("$1$2$3")));
        return words;
    }

    /** Removes an option's value from the words, and returns whether the running command was given the same. */
    private static boolean takeOption(String name, Deque<String> words, CommandSpec running) {
        OptionSpec option = running.optionsMap().get(name);
        if (option == null) {
            return false;
        }
        if (option.arity().max() == 0) {
            return running.commandLine().getParseResult().hasMatchedOption(option);
        }
        String value = words.poll();
        List<String> given = option.originalStringValues();
        return value != null
                && given.contains(value)
                && (option.isMultiValue() || given.getLast().equals(value));
    }
}
