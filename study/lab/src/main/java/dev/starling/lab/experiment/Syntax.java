package dev.starling.lab.experiment;

import dev.starling.internal.core.text.Shares;
import dev.starling.internal.core.text.Sizes;
import dev.starling.internal.core.text.Times;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The type of a parameter, and how its values are written.
 *
 * @param label the placeholder for the value in the help
 * @param expected completes the sentence "The value must be …"
 * @param choices all valid values, or none if they cannot be listed
 * @param parser throws an {@link IllegalArgumentException} for an invalid text
 */
public record Syntax<T>(Form form, String label, String expected, List<String> choices, Function<String, T> parser) {
    /** How an option takes its value. */
    public enum Form {
        VALUE,
        /** It has no value. */
        FLAG,
        /** Its values are separated by commas. */
        LIST,
        /** Its value is a path. */
        FILE
    }

    public static final Syntax<Integer> INTEGER = of("N", "a whole number such as 10", Integer::valueOf);
    static final Syntax<Double> NUMBER = of("N", "a number such as 0.5", Double::valueOf);
    static final Syntax<Double> SHARE = of("SHARE", "a fraction from 0 to 1, such as 0.05 or 5%", Shares::parse);
    static final Syntax<Long> BYTES = of("BYTES", "a size such as 1000, 64KiB or 5MB", Sizes::parse);
    static final Syntax<Duration> DURATION = of(
            "TIME",
            "a duration such as 500ms, 15s or 2m",
            text -> Times.parseSeconds(text).truncatedTo(ChronoUnit.MILLIS));
    static final Syntax<Boolean> SWITCH = oneOf("on|off", List.of(true, false), Syntax::text);
    static final Syntax<Boolean> FLAG =
            new Syntax<>(Form.FLAG, "", "given without a value", List.of(), Boolean::valueOf);
    static final Syntax<String> FILE = new Syntax<>(Form.FILE, "FILE", "a path", List.of(), text -> text);

    public static <T> Syntax<T> of(String label, String expected, Function<String, T> parser) {
        return new Syntax<>(Form.VALUE, label, expected, List.of(), parser);
    }

    /** Returns the syntax of an enum, whose constants are written in lower case and with dashes. */
    public static <E extends Enum<E>> Syntax<E> oneOf(Class<E> type) {
        return oneOf("WORD", List.of(type.getEnumConstants()), Syntax::text);
    }

    private static <T> Syntax<T> oneOf(String label, List<T> values, Function<T, String> word) {
        List<String> words = values.stream().map(word).toList();
        return new Syntax<>(Form.VALUE, label, alternatives(words), words, text -> {
            int index = words.indexOf(text.toLowerCase(Locale.ROOT));
            if (index < 0) {
                throw new IllegalArgumentException(text);
            }
            return values.get(index);
        });
    }

    /** Returns the syntax of a list of these values, in which repetitions are ignored. */
    public Syntax<List<T>> list() {
        return new Syntax<>(
                Form.LIST,
                "LIST",
                "a comma-separated list in which each entry is " + expected,
                List.of(),
                text -> Stream.of(text.split(",", -1))
                        .map(String::strip)
                        .map(parser)
                        .distinct()
                        .toList());
    }

    /** Writes a value as a user types it. A number has neither an exponent nor trailing zeros. */
    public static String text(Object value) {
        // A pattern switch would generate a class at its first use, which slows down the start.
        if (value instanceof Boolean on) {
            return on ? "on" : "off";
        }
        if (value instanceof Double number && Double.isFinite(number)) {
            return BigDecimal.valueOf(number).stripTrailingZeros().toPlainString();
        }
        return value instanceof Enum ? value.toString().toLowerCase(Locale.ROOT).replace('_', '-') : value.toString();
    }

    /** Joins words as in "a, b or c". */
    static String alternatives(List<String> words) {
        int last = words.size() - 1;
        return last == 0 ? words.getFirst() : String.join(", ", words.subList(0, last)) + " or " + words.getLast();
    }
}
