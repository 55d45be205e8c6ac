package dev.starling.cli.profile;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.List;
import picocli.CommandLine.Model.OptionSpec;

/** A property of an option that matters to the configuration. An option declares it with {@link OptionTraits}. */
public enum OptionTrait {
    /** The default admits more peers than any value does, so a setting that may have been lost stops the command. */
    RESTRICTS_ACCESS,
    /** Only the named peers are admitted, so the command must not fall back to another configuration file. */
    GRANTS_ACCESS,
    /** A running seed applies a new value when it reloads its file. */
    RELOADABLE;

    public boolean isDeclaredBy(OptionSpec option) {
        return option.userObject() instanceof Field field && (isOn(field) || isOn(field.getDeclaringClass()));
    }

    private boolean isOn(AnnotatedElement element) {
        OptionTraits traits = element.getAnnotation(OptionTraits.class);
        return traits != null && List.of(traits.value()).contains(this);
    }
}
