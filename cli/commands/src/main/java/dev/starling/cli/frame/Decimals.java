package dev.starling.cli.frame;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Formats decimal numbers without loading locale data. */
public final class Decimals {
    /** Together with seven digits before the point, this many fit a long. */
    private static final int DIGITS_MAX = 9;

    private Decimals() {}

    /**
     * Formats a finite number like {@code %.Nf}, but without the 10 ms that {@code String.format} takes on first use.
     *
     * @param digits the number of decimal places
     */
    public static String text(double value, int digits) {
        String plain = Double.toString(value);
        if (!(value > 0) || plain.indexOf('E') >= 0 || digits < 1 || digits > DIGITS_MAX) {
            return BigDecimal.valueOf(value)
                    .setScale(digits, RoundingMode.HALF_UP)
                    .toPlainString();
        }
        // BigDecimal loads just as slowly, so ordinary numbers are rounded here.
        int point = plain.indexOf('.');
        String all = plain.substring(0, point) + plain.substring(point + 1) + "0".repeat(digits);
        String rounded = Long.toString((Long.parseLong(all.substring(0, point + digits + 1)) + 5) / 10);
        String padded = "0".repeat(Math.max(0, digits + 1 - rounded.length())) + rounded;
        return padded.substring(0, padded.length() - digits) + "." + padded.substring(padded.length() - digits);
    }
}
