package dev.starling.lab.experiment;

import java.util.List;

/**
 * A declared parameter of a {@link Simulation}, with its value.
 *
 * @param names the option's name, followed by its aliases
 * @param help the description, with the conditions, the bounds and the default
 * @param text the value as a user types it; it is empty if the parameter does not apply, or has a default that cannot be typed
 */
public record Parameter(List<String> names, Syntax<?> syntax, String help, String text, Object value) {
    public String name() {
        return names.getFirst();
    }

    /** Returns the arguments that give the parameter this value. */
    List<String> words() {
        if (text.isEmpty()) {
            return List.of();
        }
        return syntax.form() == Syntax.Form.FLAG ? List.of(name()) : List.of(name(), text);
    }
}
