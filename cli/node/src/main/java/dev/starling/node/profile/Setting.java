package dev.starling.node.profile;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * One value of the configuration, as the text that a command line would have.
 *
 * @param path the names of the enclosing tables, followed by the key
 * @param values one value, or the elements of a list
 * @param origin the variable, or the file and line, for messages
 * @param folder the folder of the file, to which relative paths refer
 */
public record Setting(List<String> path, List<String> values, Source source, String origin, Optional<Path> folder) {
    /** The sources of a value, in order of precedence. */
    public enum Source {
        FLAG,
        ENVIRONMENT,
        FILE,
        DEFAULT
    }

    /** Creates a setting that does not come from a file. */
    public Setting(List<String> path, List<String> values, Source source, String origin) {
        this(path, values, source, origin, Optional.empty());
    }

    public String key() {
        return path.getLast();
    }

    public List<String> table() {
        return path.subList(0, path.size() - 1);
    }

    /** Returns the dotted name, such as {@code seed.relay-rate}. */
    public String name() {
        return String.join(".", path);
    }

    /** Returns the environment variable for a setting, such as {@code STARLING_SEED_RELAY_RATE}. */
    public static String variable(List<String> path) {
        return "STARLING_" + String.join("_", path).replace('-', '_').toUpperCase(Locale.ROOT);
    }

    public Setting withValues(List<String> others) {
        return new Setting(path, others, source, origin, folder);
    }

    /** Returns the values with one contact's name replaced. The key must be one that names contacts. */
    public List<String> valuesAfterRenaming(String name, String replacement) {
        return values.stream()
                .map(value -> Arrays.stream(value.split(",", -1))
                        .map(entry -> Contacts.isName(entry)
                                        && Contacts.checkedName(entry).equals(name)
                                ? replacement
                                : entry)
                        .collect(Collectors.joining(",")))
                .toList();
    }
}
