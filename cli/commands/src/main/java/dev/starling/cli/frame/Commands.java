package dev.starling.cli.frame;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A table of commands by name.
 *
 * @param entries the commands, in the order in which the help lists them
 */
public record Commands(List<Entry> entries) {
    public static final Commands NONE = new Commands(List.of());

    /**
     * A command.
     *
     * @param name its name on the command line
     * @param make its factory, so that its classes are loaded only when needed
     * @param aliases other names that select it
     */
    public record Entry(String name, Function<Shell, CliCommand> make, List<String> aliases) {
        /** Creates an entry without aliases. */
        public Entry(String name, Function<Shell, CliCommand> make) {
            this(name, make, List.of());
        }
    }

    /** Returns the command with this name or alias, or null. */
    public @Nullable Entry find(String name) {
        for (Entry entry : entries) {
            if (entry.name().equals(name) || entry.aliases().contains(name)) {
                return entry;
            }
        }
        return null;
    }

    /** Returns all names, in order. */
    public List<String> names() {
        return entries.stream().map(Entry::name).toList();
    }

    /** Returns the suggestion to append to the error about an unknown name. */
    public String suggestionFor(String name) {
        List<String> known = new ArrayList<>(names());
        entries.forEach(entry -> known.addAll(entry.aliases()));
        String suggestion = Suggestions.sentence(name, known);
        return suggestion.isEmpty() ? "; choose one of " + String.join(", ", names()) : suggestion;
    }
}
