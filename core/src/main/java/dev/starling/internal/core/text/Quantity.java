package dev.starling.internal.core.text;

import dev.starling.internal.core.util.Excerpt;
import java.math.BigDecimal;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A decimal number followed by a unit, with an optional space between them. */
record Quantity(BigDecimal number, String unit) {
    private static final Pattern FORM =
            Pattern.compile("([0-9]{1,30}(?:\\.[0-9]{1,30})?)[ \\u00a0\\u202f]?([\\p{L}%]*)");
    private static final Pattern COMMA = Pattern.compile("[0-9]+,[0-9]+.*");

    /**
     * Parses a quantity, ignoring surrounding white space.
     *
     * @param what the kind of quantity for error messages, such as "duration"
     * @param example valid forms for error messages, such as "500ms or 15s"
     * @throws IllegalArgumentException if the text is malformed
     */
    static Quantity parse(String text, String what, String example) {
        String stripped = Texts.stripped(text);
        Matcher form = FORM.matcher(stripped);
        if (form.matches()) {
            return new Quantity(new BigDecimal(form.group(1)), form.group(2));
        }
        if (COMMA.matcher(stripped).matches()) {
            throw new IllegalArgumentException(Excerpt.quote(text) + " has a comma, which is ambiguous;"
                    + " write a decimal point, as in 1.5, and no thousands separator");
        }
        throw invalid(text, what, example);
    }

    static IllegalArgumentException invalid(String text, String what, String example) {
        return new IllegalArgumentException(
                Excerpt.quote(text) + " is not a valid " + what + "; expected e.g. " + example);
    }
}
