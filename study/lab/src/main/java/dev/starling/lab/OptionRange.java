package dev.starling.lab;

import java.math.BigDecimal;

/**
 * Range checks for the parameters of experiments. Each throws an {@link IllegalArgumentException} that names the
 * parameter by its option in {@code starling simulate}, the accepted range and the rejected value.
 */
public final class OptionRange {
    private OptionRange() {}

    /** Requires a value of {@code min} or more. */
    public static void atLeast(String option, double value, double min) {
        require(value >= min, option, "at least " + plain(min), value);
    }

    /** Requires a value from {@code min} to {@code max}, both included. */
    public static void between(String option, double value, double min, double max) {
        require(value >= min && value <= max, option, "from " + plain(min) + " to " + plain(max), value);
    }

    /** Requires a fraction that may be 0, but not 1. */
    public static void fractionBelowOne(String option, double value) {
        require(value >= 0 && value < 1, option, "at least 0 and less than 1", value);
    }

    /** Requires a fraction that may be 1, but not 0. */
    public static void fractionAboveZero(String option, double value) {
        require(value > 0 && value <= 1, option, "more than 0 and at most 1", value);
    }

    private static void require(boolean valid, String option, String range, double value) {
        if (!valid) {
            throw new IllegalArgumentException(option + " must be " + range + ", not " + plain(value));
        }
    }

    /** Writes a number as a user types it, without an exponent or trailing zeros. */
    private static String plain(double value) {
        return Double.isFinite(value)
                ? BigDecimal.valueOf(value).stripTrailingZeros().toPlainString()
                : String.valueOf(value);
    }
}
