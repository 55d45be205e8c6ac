package dev.starling.internal.core.text;

import dev.starling.internal.core.util.Excerpt;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Locale;

/** Parses byte counts such as {@code 1000}, {@code 64KiB}, {@code 1.5 GiB} or {@code 5MB}. */
public final class Sizes {
    private static final String EXAMPLES = "1000, 64KiB, 5MB or 1GiB";
    private static final long MAX = 1L << 50;

    private Sizes() {}

    /**
     * Parses a size of at most 2^50 bytes.
     *
     * @throws IllegalArgumentException if the text is invalid; the message quotes it and shows a valid form
     */
    public static long parse(String text) {
        Quantity size = Quantity.parse(text, "size", EXAMPLES);
        String unit = size.unit().toLowerCase(Locale.ROOT);
        if (!unit.matches("[kmgt]i?b?|b|bytes?|")) {
            throw Quantity.invalid(text, "size", EXAMPLES);
        }
        int power = unit.isEmpty() ? 0 : "bkmgt".indexOf(unit.charAt(0));
        if (power == 0 && size.number().scale() > 0) {
            throw new IllegalArgumentException(Excerpt.quote(text)
                    + " is not a whole number of bytes; omit thousands separators, or add a unit, as in 1.5KiB");
        }
        BigDecimal base = BigDecimal.valueOf(unit.length() > 1 && unit.charAt(1) == 'i' ? 1024 : 1000);
        BigDecimal bytes = size.number().multiply(base.pow(power));
        if (bytes.compareTo(BigDecimal.valueOf(MAX)) > 0) {
            throw new IllegalArgumentException(Excerpt.quote(text) + " exceeds the maximum of 2^50 bytes");
        }
        return bytes.setScale(0, RoundingMode.HALF_UP).longValueExact();
    }
}
