package dev.starling.cli.frame;

import dev.starling.text.Sizes;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Numbers of bytes as {@link Sizes} reads them. */
public final class ByteSize implements ITypeConverter<Long> {
    ByteSize() {}

    @Override
    public Long convert(String text) {
        try {
            return Sizes.parse(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
    }

    /** For people: three digits and a unit of powers of two. */
    public static String text(double bytes) {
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
        // A format would set up the JDK's locales.
        long hundredths = Math.round(100 * value);
        return hundredths / 100 + (hundredths % 100 < 10 ? ".0" : ".") + hundredths % 100 + " " + units[unit];
    }
}
