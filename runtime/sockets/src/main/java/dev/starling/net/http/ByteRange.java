package dev.starling.net.http;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The bytes of a resource from {@code from} up to but excluding {@code to}. */
public record ByteRange(long from, long to) {
    private static final Pattern RANGE = Pattern.compile("bytes=([0-9]{0,18})-([0-9]{0,18})");

    /**
     * Parses a Range header. Returns null if the range is unsatisfiable, and the whole resource if the header is invalid or has several
     * ranges.
     */
    public static @Nullable ByteRange parse(String range, long bytes) {
        Matcher wanted = RANGE.matcher(range);
        if (!wanted.matches() || (wanted.group(1).isEmpty() && wanted.group(2).isEmpty())) {
            return new ByteRange(0, bytes);
        }
        if (wanted.group(1).isEmpty()) {
            long last = Long.parseLong(wanted.group(2));
            return last == 0 ? null : new ByteRange(Math.max(0, bytes - last), bytes);
        }
        long from = Long.parseLong(wanted.group(1));
        long to = wanted.group(2).isEmpty() ? bytes : Math.min(bytes, Long.parseLong(wanted.group(2)) + 1);
        return from >= to ? null : new ByteRange(from, to);
    }
}
