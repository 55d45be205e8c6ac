package dev.starling.cli.profile;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** A property of an option that matters to the configuration. An option declares it with {@link OptionTraits}. */
public enum OptionTrait {
    /** The default admits more peers than any value does, so a setting that may have been lost stops the command. */
    RESTRICTS_ACCESS,
    /** Only the named peers are admitted, so the command must not fall back to another configuration file. */
    GRANTS_ACCESS,
    /** A setting that may have been lost closes the inbox of {@code up}, which keeps running. */
    RESTRICTS_INBOX,
    /** A value can be a contact's name, which {@code contacts rename} replaces in the configuration file. */
    NAMES_CONTACTS,
    /** A running seed applies a new value when it reloads its file. */
    RELOADABLE;

    public boolean isDeclaredBy(ArgSpec option) {
        return option.userObject() instanceof Field field && (isOn(field) || isOn(field.getDeclaringClass()));
    }

    /** Returns the configuration keys with this trait in a command and its actions. A positional parameter's key is its label. */
    public List<String> keysOf(CommandSpec command) {
        Stream<String> own = command.args().stream()
                .filter(this::isDeclaredBy)
                .map(argument -> argument instanceof OptionSpec option
                        ? option.longestName().substring("--".length())
                        : argument.paramLabel().toLowerCase(Locale.ROOT));
        Stream<String> below =
                command.subcommands().values().stream().flatMap(action -> keysOf(action.getCommandSpec()).stream());
        return Stream.concat(own, below).distinct().toList();
    }

    private boolean isOn(AnnotatedElement element) {
        OptionTraits traits = element.getAnnotation(OptionTraits.class);
        return traits != null && List.of(traits.value()).contains(this);
    }
}
