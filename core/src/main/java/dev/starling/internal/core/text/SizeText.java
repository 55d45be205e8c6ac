package dev.starling.internal.core.text;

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
        // String.format would load the JDK's locale data.
        long hundredths = Math.round(100 * value);
        return hundredths / 100 + (hundredths % 100 < 10 ? ".0" : ".") + hundredths % 100 + " " + units[unit];
    }
}
