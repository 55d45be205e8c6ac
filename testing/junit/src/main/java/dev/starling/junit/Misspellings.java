package dev.starling.junit;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;

/** Finds the names that resemble a setting. They cause only a warning, because they may belong to the application. */
final class Misspellings {
    /** This covers a wrong, a missing or an extra letter, and two swapped ones. */
    private static final int DIFFERING_LETTERS_MAX = 2;

    private Misspellings() {}

    /** Returns a warning for each given name that is almost one of the known names. */
    static List<String> find(Collection<String> given, List<String> known) {
        List<String> warnings = new ArrayList<>();
        for (String name : new TreeSet<>(given)) {
            known.stream()
                    .filter(setting -> !known.contains(name) && areSimilar(letters(name), letters(setting)))
                    .findFirst()
                    .ifPresent(setting -> warnings.add(
                            "WARNING: " + name + " is not a setting, and is ignored; did you mean " + setting + "?"));
        }
        return warnings;
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replace("-", "").replace("_", "").replace(".", "");
    }

    private static boolean areSimilar(String one, String other) {
        int shorter = Math.min(one.length(), other.length());
        int prefix = 0;
        while (prefix < shorter && one.charAt(prefix) == other.charAt(prefix)) {
            prefix++;
        }
        int suffix = 0;
        while (prefix + suffix < shorter
                && one.charAt(one.length() - 1 - suffix) == other.charAt(other.length() - 1 - suffix)) {
            suffix++;
        }
        return Math.max(one.length(), other.length()) - prefix - suffix <= DIFFERING_LETTERS_MAX;
    }
}
