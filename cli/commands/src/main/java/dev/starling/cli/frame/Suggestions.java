package dev.starling.cli.frame;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Suggests known names for a mistyped command or option. */
public final class Suggestions {
    private Suggestions() {}

    /** Returns the suggestion to append to picocli's error about an unknown option, or an empty string. */
    public static String forOption(ParameterException e) {
        String option = e instanceof UnmatchedArgumentException unmatched ? unknownOption(unmatched) : "";
        return option.isEmpty()
                ? ""
                : sentence(
                        option, e.getCommandLine().getCommandSpec().optionsMap().keySet());
    }

    /** Returns the name of the unknown option, or an empty string if the error has another cause. */
    public static String unknownOption(UnmatchedArgumentException e) {
        String first = e.getUnmatched().isEmpty() ? "" : e.getUnmatched().getFirst();
        int equals = first.indexOf('=');
        return !first.startsWith("-") ? "" : equals < 0 ? first : first.substring(0, equals);
    }

    /** Returns the first long option in the arguments that the command does not have. */
    public static Optional<String> mistyped(CommandSpec command, List<String> arguments) {
        Map<String, OptionSpec> known = command.optionsMap();
        for (int at = 0; at < arguments.size() && !arguments.get(at).equals("--"); at++) {
            String argument = arguments.get(at);
            int equals = argument.indexOf('=');
            OptionSpec option = known.get(equals < 0 ? argument : argument.substring(0, equals));
            if (option == null && argument.startsWith("--")) {
                return Optional.of(argument);
            }
            if (option != null && equals < 0 && option.arity().min() > 0) {
                // Skip the option's value, which may look like an option.
                at++;
            }
        }
        return Optional.empty();
    }

    /** Returns "; did you mean …?", or an empty string if no name is similar. */
    public static String sentence(String typed, Collection<String> names) {
        List<String> near = near(typed, names);
        return near.isEmpty() ? "" : "; did you mean " + String.join(" or ", near) + "?";
    }

    /**
     * Returns the names that start with the typed text, or else the nearest ones within an edit distance of a third of
     * its length.
     */
    public static List<String> near(String typed, Collection<String> names) {
        String lower = typed.toLowerCase(Locale.ROOT);
        int best = Math.max(1, lower.length() / 3);
        List<String> near = new ArrayList<>();
        for (String name : names) {
            int distance = lower.length() >= 3 && name.startsWith(lower) ? 0 : distance(lower, name);
            if (distance < best) {
                best = distance;
                near.clear();
            }
            if (distance == best) {
                near.add(name);
            }
        }
        return near;
    }

    /** Returns the Damerau–Levenshtein distance with restricted transpositions. */
    private static int distance(String a, String b) {
        int[][] d = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    d[i][j] = i + j;
                    continue;
                }
                int replaced = d[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                d[i][j] = Math.min(replaced, Math.min(d[i - 1][j], d[i][j - 1]) + 1);
                if (i > 1 && j > 1 && a.charAt(i - 1) == b.charAt(j - 2) && a.charAt(i - 2) == b.charAt(j - 1)) {
                    d[i][j] = Math.min(d[i][j], d[i - 2][j - 2] + 1);
                }
            }
        }
        return d[a.length()][b.length()];
    }
}
