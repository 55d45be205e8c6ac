package dev.starling.lab.experiment;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The declaration of one parameter, which {@link #help} completes. The help and the error messages are composed from its parts. */
public final class Declaration<T> {
    /** A limit, which is the value of another parameter if {@code option} names one. */
    private record Bound(double value, boolean inclusive, String option) {}

    /** A requirement for a parameter to have any effect, with a text such as "with --protocol swim". */
    private record Condition(boolean holds, String text) {}

    private final Parameters parameters;
    private final Syntax<T> syntax;
    private final List<String> names = new ArrayList<>();
    private final List<Condition> conditions = new ArrayList<>();
    private Bound lower = new Bound(Double.NEGATIVE_INFINITY, true, "");
    private Bound upper = new Bound(Double.POSITIVE_INFINITY, true, "");
    private String unit = "";
    private String byDefault;
    private String defaultHelp;
    private boolean defaultIsDescribed;

    Declaration(Parameters parameters, String name, Syntax<T> syntax, String byDefault) {
        this.parameters = parameters;
        this.syntax = syntax;
        this.byDefault = byDefault;
        defaultHelp = byDefault;
        names.add(name);
    }

    public Declaration<T> alias(String name) {
        names.add(name);
        return this;
    }

    /** Sets the unit that follows a bound in texts. */
    Declaration<T> unit(String suffix) {
        unit = suffix;
        return this;
    }

    public Declaration<T> between(double min, double max) {
        return atLeast(min).atMost(max);
    }

    public Declaration<T> atLeast(double min) {
        lower = new Bound(min, true, "");
        return this;
    }

    public Declaration<T> above(double min) {
        lower = new Bound(min, false, "");
        return this;
    }

    public Declaration<T> atMost(double max) {
        return atMost("", max);
    }

    /** Limits the value to that of an earlier parameter. */
    public Declaration<T> atMost(String option, double value) {
        upper = new Bound(value, true, option);
        return this;
    }

    public Declaration<T> below(double max) {
        return below("", max);
    }

    /** Requires a value below that of an earlier parameter. */
    public Declaration<T> below(String option, double value) {
        upper = new Bound(value, false, option);
        return this;
    }

    /** Rejects the option unless an earlier parameter has one of these values, because the user would assume that it had an effect. */
    public Declaration<T> only(Enum<?>... choices) {
        conditions.add(chosen(choices));
        return this;
    }

    /** Rejects the option unless a condition holds, whose text continues "The option applies only …". */
    public Declaration<T> onlyIf(boolean holds, String text) {
        conditions.add(new Condition(holds, text));
        return this;
    }

    /** Sets another default for the case that an earlier parameter has one of these values. */
    public Declaration<T> defaultWith(T value, Enum<?>... choices) {
        Condition chosen = chosen(choices);
        byDefault = chosen.holds() ? Syntax.text(value) : byDefault;
        defaultHelp += ", or " + Syntax.text(value) + " " + chosen.text();
        return this;
    }

    /** Describes a default that is computed, or that stands for "none" or "unlimited". The bounds do not apply to it. */
    public Declaration<T> defaultMeans(String words) {
        defaultHelp = words;
        defaultIsDescribed = true;
        return this;
    }

    /**
     * Completes the declaration, and returns the parameter's value.
     *
     * @throws IllegalArgumentException if the value is invalid, or was given although it does not apply
     */
    public T help(String description) {
        String name = names.getFirst();
        boolean given = parameters.isGiven(name);
        for (Condition condition : conditions) {
            if (given && !condition.holds()) {
                throw new IllegalArgumentException(name + " applies only " + condition.text());
            }
        }
        String text = Objects.requireNonNullElse(parameters.given(name), byDefault);
        T value = parse(name, text);
        boolean inEffect = given || (!defaultIsDescribed && conditions.stream().allMatch(Condition::holds));
        if (inEffect) {
            checkBounds(name, value);
        }
        parameters.add(new Parameter(List.copyOf(names), syntax, description + details(), inEffect ? text : "", value));
        return value;
    }

    private Condition chosen(Enum<?>... choices) {
        Parameter parameter = parameters.offering(choices[0]);
        return new Condition(
                Stream.of(choices).anyMatch(parameter.value()::equals),
                "with " + parameter.name() + " "
                        + Syntax.alternatives(
                                Stream.of(choices).map(Syntax::text).toList()));
    }

    private T parse(String name, String text) {
        try {
            return syntax.parser().apply(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    text.matches("-?[0-9]{10,}")
                            ? name + " is out of range: " + text
                            : name + " must be " + syntax.expected() + ", not \"" + text + "\"",
                    e);
        }
    }

    private void checkBounds(String name, @Nullable Object value) {
        if (value instanceof List<?> entries) {
            entries.forEach(entry -> checkBounds(name, entry));
        } else if (value instanceof Duration time) {
            checkBounds(name, time.toMillis() / 1000.0);
        } else if (value instanceof Number number) {
            double x = number.doubleValue();
            if (!((lower.inclusive() ? x >= lower.value() : x > lower.value())
                    && (upper.inclusive() ? x <= upper.value() : x < upper.value()))) {
                String limit = upper.option().isEmpty() ? "" : " (" + text(upper.value()) + ")";
                throw new IllegalArgumentException(name + " must be " + range() + limit + ", not " + text(x));
            }
        }
    }

    /** Returns the sentences of the help that follow the description. */
    private String details() {
        String only = conditions.stream().map(Condition::text).collect(Collectors.joining(", and "));
        return Stream.of(
                        only.isEmpty() ? "" : "only " + only,
                        range(),
                        defaultHelp.isEmpty() ? "" : "default: " + defaultHelp)
                .filter(part -> !part.isEmpty())
                .map(part -> " " + part.substring(0, 1).toUpperCase(Locale.ROOT) + part.substring(1) + ".")
                .collect(Collectors.joining());
    }

    private String range() {
        String min = text(lower.value());
        String max = upper.option().isEmpty() ? text(upper.value()) : upper.option();
        List<String> parts = new ArrayList<>();
        if (Double.isFinite(lower.value())) {
            parts.add((lower.inclusive() ? "at least " : "more than ") + min);
        }
        if (Double.isFinite(upper.value())) {
            parts.add((upper.inclusive() ? "at most " : "less than ") + max);
        }
        return parts.size() == 2 && lower.inclusive() && upper.inclusive()
                ? "from " + min + " to " + max
                : String.join(" and ", parts);
    }

    private String text(double number) {
        return Syntax.text(number) + unit;
    }
}
