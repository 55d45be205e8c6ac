package dev.starling.filesharing.gnutella.transfer;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A byte range of a file.
 *
 * @param from the offset of the first byte
 * @param to the offset of the last byte, inclusive
 */
record ByteRange(long from, long to) {
    private static final Pattern RANGE = Pattern.compile("bytes[= ](\\d{0,18})-(\\d{0,18})");
    private static final Pattern CONTENT_RANGE = Pattern.compile("bytes[= ](\\d{1,18})-(\\d{1,18})/(\\d{1,18}|\\*)");

    long length() {
        return to - from + 1;
    }

    /**
     * Parses a {@code Range} header for a file of the given size. Returns empty if the range is malformed or
     * unsatisfiable.
     */
    static Optional<ByteRange> parseRange(String value, long size) {
        Matcher matcher = RANGE.matcher(value.strip());
        if (!matcher.matches()
                || (matcher.group(1).isEmpty() && matcher.group(2).isEmpty())) {
            return Optional.empty();
        }
        long from;
        long to = size - 1;
        if (matcher.group(1).isEmpty()) {
            // A suffix range selects the last bytes.
            from = Math.max(0, size - Long.parseLong(matcher.group(2)));
        } else {
            from = Long.parseLong(matcher.group(1));
            if (!matcher.group(2).isEmpty()) {
                to = Math.min(to, Long.parseLong(matcher.group(2)));
            }
        }
        return from <= to ? Optional.of(new ByteRange(from, to)) : Optional.empty();
    }

    /** Parses a {@code Content-Range} header. Old servents write {@code bytes=}, which is also accepted. */
    static Optional<ByteRange> parseContentRange(String value) {
        Matcher matcher = CONTENT_RANGE.matcher(value.strip());
        if (!matcher.matches()) {
            return Optional.empty();
        }
        ByteRange range = new ByteRange(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)));
        return range.from <= range.to ? Optional.of(range) : Optional.empty();
    }
}
