package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** The in-memory state of one segment file. */
final class Segment {
    private static final String PREFIX = "seg-";

    final long number;

    /** The keys of the values in this segment, in order. Some have since been moved or removed. */
    final List<Bytes> keys = new ArrayList<>();

    /** The offset of the next record. */
    int size;

    /** The size of the live records. */
    int liveBytes;

    /** The index in {@link #keys} before which no key is live. */
    int evicted;

    /** Whether the file could not be read. Its records may be intact, so nothing may overwrite them. */
    boolean unreadable;

    /** Whether recovery has skipped damaged records. */
    boolean damaged;

    /** Whether durable records at its end are missing or damaged, so that nothing may be appended. */
    boolean cut;

    Segment(long number) {
        this.number = number;
    }

    String name() {
        return name(number);
    }

    static String name(long number) {
        return PREFIX + String.format(java.util.Locale.ROOT, "%08d", number);
    }

    /** Returns the number in a segment's file name, or empty for any other name. */
    static OptionalLong number(String name) {
        String digits = name.startsWith(PREFIX) ? name.substring(PREFIX.length()) : "";
        boolean plain =
                digits.length() >= 8 && digits.length() <= 18 && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return plain ? OptionalLong.of(Long.parseLong(digits)) : OptionalLong.empty();
    }

    @Override
    public String toString() {
        return name() + "(" + size + " bytes, " + liveBytes + " live)";
    }
}
