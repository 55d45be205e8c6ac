package dev.starling.internal.core.text;

/** Parses fractions, written as {@code 0.05} or {@code 5%}. */
public final class Shares {
    private static final String EXAMPLES = "0.05 or 5%";

    private Shares() {}

    /**
     * Parses a fraction from 0 to 1.
     *
     * @throws IllegalArgumentException if the text is invalid; the message quotes it and shows a valid form
     */
    public static double parse(String text) {
        Quantity share = Quantity.parse(text, "fraction", EXAMPLES);
        if (!share.unit().isEmpty() && !share.unit().equals("%")) {
            throw Quantity.invalid(text, "fraction", EXAMPLES);
        }
        double value =
                share.number().movePointLeft(share.unit().isEmpty() ? 0 : 2).doubleValue();
        if (value > 1) {
            throw new IllegalArgumentException("a fraction must be between 0 and 1, or 0% and 100%, not " + text);
        }
        return value;
    }
}
