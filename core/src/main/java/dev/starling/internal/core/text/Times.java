package dev.starling.internal.core.text;

import dev.starling.internal.core.util.Excerpt;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Parses and formats durations such as {@code 500ms}, {@code 1.5 s}, {@code 2min} or {@code 1h}. */
public final class Times {
    private static final String EXAMPLES = "500ms, 15s, 2m or 1h";
    /** One hundred years, which still fits into a long in nanoseconds. */
    private static final Duration MAX = Duration.ofDays(36_500);

    /** Matches the separator between two durations, after a unit and before a number. */
    private static final Pattern BETWEEN = Pattern.compile("(?<=\\p{L})[\\s\\xa0,;\\u2013-]+(?=[0-9])");
    /** Matches compound durations such as {@code 1m30s}, which Go programs print and accept. */
    private static final Pattern PARTS = Pattern.compile("[0-9]+h([0-9]+m)?([0-9.]+s)?|[0-9]+m[0-9.]+s");

    private static final Pattern PART = Pattern.compile("(?<=\\p{L})(?=[0-9])");

    private Times() {}

    /**
     * Parses a duration, which must have a unit.
     *
     * @throws IllegalArgumentException if the text is invalid; the message quotes it and shows a valid form
     */
    public static Duration parse(String text) {
        String stripped = Texts.stripped(text);
        if (PARTS.matcher(stripped).matches()) {
            return PART.splitAsStream(stripped)
                    .map(part -> of(Quantity.parse(part, "duration", EXAMPLES), text))
                    .reduce(Duration.ZERO, Duration::plus);
        }
        Quantity time = Quantity.parse(text, "duration", EXAMPLES);
        if (time.unit().isEmpty()) {
            throw new IllegalArgumentException(Excerpt.quote(text) + " has no unit; write e.g. "
                    + time.number().toPlainString() + "s or " + time.number().toPlainString() + "ms");
        }
        return of(time, text);
    }

    /** Parses a duration like {@link #parse}, but treats a number without a unit as seconds. */
    public static Duration parseSeconds(String text) {
        return Texts.stripped(text).matches("[0-9.]+")
                ? of(new Quantity(Quantity.parse(text, "duration", EXAMPLES).number(), "s"), text)
                : parse(text);
    }

    /**
     * Parses one duration, or a minimum and a maximum such as {@code 20ms 120ms} or {@code 20 ms - 120 ms}.
     *
     * @return one or two durations
     * @throws IllegalArgumentException if a duration is invalid, there are more than two, or the maximum is less than
     *     the minimum
     */
    public static List<Duration> parseRange(String text) {
        List<Duration> ends = BETWEEN.splitAsStream(Texts.stripped(text))
                .limit(3)
                .map(Times::parse)
                .toList();
        if (ends.size() > 2 || ends.getLast().compareTo(ends.getFirst()) < 0) {
            throw new IllegalArgumentException(
                    "expected one duration, or a minimum and a maximum such as 20ms 120ms, not " + Excerpt.quote(text));
        }
        return ends;
    }

    private static Duration of(Quantity time, String text) {
        long unitNs = switch (time.unit().toLowerCase(Locale.ROOT)) {
            // Unicode has two characters for the micro prefix.
            case "ns" -> 1L;
            case "us", "\u00b5s", "\u03bcs" -> 1_000L;
            case "ms", "msec", "millis", "millisecond", "milliseconds" -> 1_000_000L;
            case "s", "sec", "secs", "second", "seconds" -> 1_000_000_000L;
            case "m", "min", "mins", "minute", "minutes" -> 60_000_000_000L;
            case "h", "hr", "hrs", "hour", "hours" -> 3_600_000_000_000L;
            default -> throw Quantity.invalid(text, "duration", EXAMPLES);
        };
        BigDecimal ns = time.number().multiply(BigDecimal.valueOf(unitNs));
        if (ns.compareTo(BigDecimal.valueOf(MAX.toNanos())) > 0) {
            throw new IllegalArgumentException(
                    Excerpt.quote(text) + " exceeds the maximum of " + MAX.toDays() + " days");
        }
        return Duration.ofNanos(ns.setScale(0, RoundingMode.HALF_UP).longValueExact());
    }

    /**
     * Formats a duration so that {@link #parse} accepts it, in the largest unit up to seconds that gives a whole
     * number.
     */
    public static String text(Duration time) {
        long ns = time.toNanos();
        if (ns % 1_000 != 0) {
            return ns + " ns";
        }
        if (ns % 1_000_000 != 0) {
            return ns / 1_000 + " us";
        }
        return ns % 1_000_000_000 != 0 ? ns / 1_000_000 + " ms" : ns / 1_000_000_000 + " s";
    }
}
