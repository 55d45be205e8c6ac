package dev.starling.cli.frame;

import dev.starling.internal.core.text.Times;
import java.time.Duration;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses and formats durations with {@link Times}. A bare number means seconds, and the minimum is one millisecond. */
public final class Durations implements ITypeConverter<Duration> {
    Durations() {}

    @Override
    public Duration convert(String text) {
        Duration time;
        try {
            time = Times.parseSeconds(text);
        } catch (IllegalArgumentException e) {
            throw new TypeConversionException(String.valueOf(e.getMessage()));
        }
        if (time.toMillis() < 1) {
            throw new TypeConversionException("\"" + text + "\" is less than a millisecond; give at least 1ms");
        }
        return Duration.ofMillis(time.toMillis());
    }

    /** Also accepts zero, for an option that can be turned off. */
    public static final class OrZero implements ITypeConverter<Duration> {
        OrZero() {}

        @Override
        public Duration convert(String text) {
            return text.strip().matches("0+(\\.0+)? ?(ms|s|m|min|h|d)?")
                    ? Duration.ZERO
                    : new Durations().convert(text);
        }
    }

    /** Formats a duration in the largest unit that gives a short number. */
    public static String text(Duration duration) {
        return Times.text(Duration.ofMillis(duration.toMillis()));
    }
}
