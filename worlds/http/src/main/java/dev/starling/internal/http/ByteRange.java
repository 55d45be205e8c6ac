package dev.starling.internal.http;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The bytes of a resource from {@code from} up to but excluding {@code to}. */
public record ByteRange(long from, long to) {
    private static final String UNIT = "bytes=";
    private static final Pattern RANGE = Pattern.compile("([0-9]*)-([0-9]*)");
    private static final int RANGES_MAX = 64;
    private static final int DIGITS_MAX = 18;

    /**
     * Parses a Range header for a server that sends one range at most. Returns null if the header is unsatisfiable, and the whole resource
     * if it is to be ignored or selects several ranges.
     */
    public static @Nullable ByteRange parse(String header, long bytes) {
        ByteRange whole = new ByteRange(0, bytes);
        List<ByteRange> ranges = parseAll(header, bytes).orElse(List.of(whole));
        return ranges.isEmpty() ? null : ranges.size() == 1 ? ranges.getFirst() : whole;
    }

    /**
     * Parses a Range header (RFC 9110 §14.1.2).
     *
     * @return the satisfiable ranges in the order of the request, which calls for status 416 if there are none. The result is empty if
     *     the header is to be ignored: it is malformed, the resource is empty, or the ranges are too many or together exceed the resource
     */
    public static Optional<List<ByteRange>> parseAll(String header, long bytes) {
        if (bytes == 0 || !header.regionMatches(true, 0, UNIT, 0, UNIT.length())) {
            return Optional.empty();
        }
        List<ByteRange> ranges = new ArrayList<>();
        long unselected = bytes;
        for (String part : header.substring(UNIT.length()).split(",", -1)) {
            Matcher range = RANGE.matcher(part.strip());
            if (!range.matches() || range.group().length() == 1) {
                return Optional.empty();
            }
            boolean suffix = range.group(1).isEmpty();
            long from = suffix ? Math.max(0, bytes - number(range.group(2))) : number(range.group(1));
            long to = suffix || range.group(2).isEmpty() ? bytes : Math.min(bytes - 1, number(range.group(2))) + 1;
            if (from < to) {
                ranges.add(new ByteRange(from, to));
                unselected -= to - from;
            }
            if (unselected < 0 || ranges.size() > RANGES_MAX) {
                return Optional.empty();
            }
        }
        return Optional.of(ranges);
    }

    private static long number(String digits) {
        return digits.length() > DIGITS_MAX ? Long.MAX_VALUE : Long.parseLong(digits);
    }

    public long length() {
        return to - from;
    }

    /** Returns the value of Content-Range for this range of a resource of the given size. */
    public String contentRange(long bytes) {
        return "bytes " + from + "-" + (to - 1) + "/" + bytes;
    }
}
