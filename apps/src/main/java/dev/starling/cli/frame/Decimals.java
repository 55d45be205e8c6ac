package dev.starling.cli.frame;

import java.math.BigDecimal;
import java.math.RoundingMode;

/** Numbers for people. */
public final class Decimals {
    /** With the seven before the point they fit a long. */
    private static final int DIGITS_MAX = 9;

    private Decimals() {}

    /**
     * As {@code String.format} with {@code %.Nf} writes a finite number, without its ten milliseconds for languages at the first use.
     *
     * @param digits behind the point
     */
    public static String text(double value, int digits) {
        String plain = Double.toString(value);
        if (!(value > 0) || plain.indexOf('E') >= 0 || digits < 1 || digits > DIGITS_MAX) {
            return BigDecimal.valueOf(value)
                    .setScale(digits, RoundingMode.HALF_UP)
                    .toPlainString();
        }
        // BigDecimal takes as long to begin, so the usual numbers are rounded here.
        int point = plain.indexOf('.');
        String all = plain.substring(0, point) + plain.substring(point + 1) + "0".repeat(digits);
        String rounded = Long.toString((Long.parseLong(all.substring(0, point + digits + 1)) + 5) / 10);
        String padded = "0".repeat(Math.max(0, digits + 1 - rounded.length())) + rounded;
        return padded.substring(0, padded.length() - digits) + "." + padded.substring(padded.length() - digits);
    }
}
