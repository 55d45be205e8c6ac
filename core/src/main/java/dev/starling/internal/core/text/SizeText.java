package dev.starling.internal.core.text;

import java.util.Locale;

/** Formats byte counts for users. */
public final class SizeText {
    private SizeText() {}

    /** Formats a byte count with a binary unit, such as {@code 1.50 MiB}. */
    public static String of(double bytes) {
        String[] units = {"B", "KiB", "MiB", "GiB", "TiB"};
        int unit = 0;
        double value = bytes;
        while (value >= 1024 && unit < units.length - 1) {
            value /= 1024;
            unit++;
        }
        if (unit == 0) {
            return Math.round(value) + " B";
        }
        return String.format(Locale.ROOT, "%.2f %s", value, units[unit]);
    }
}
