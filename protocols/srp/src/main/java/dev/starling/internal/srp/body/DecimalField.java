package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import org.jspecify.annotations.Nullable;

/** Encodes timestamps as decimal ASCII digits in the user fields of a packet. */
public final class DecimalField {
    /** The maximum number of digits, which suffices for milliseconds until the year 33658. */
    private static final int DIGITS_MAX = 15;

    private DecimalField() {}

    /** Returns the number, or null unless the field consists of 1 to 15 digits. */
    public static @Nullable Long parse(Bytes field) {
        if (field.isEmpty() || field.length() > DIGITS_MAX) {
            return null;
        }
        long value = 0;
        for (int i = 0; i < field.length(); i++) {
            int digit = field.at(i) - '0';
            if (digit < 0 || digit > 9) {
                return null;
            }
            value = value * 10 + digit;
        }
        return value;
    }

    public static Bytes of(long value) {
        return Bytes.utf8(Long.toString(value));
    }
}
