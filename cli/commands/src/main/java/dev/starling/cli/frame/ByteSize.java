package dev.starling.cli.frame;

import dev.starling.internal.core.text.Sizes;
import java.util.List;

/** Parses byte counts with {@link Sizes}. */
public final class ByteSize implements Parser<Long> {
    ByteSize() {}

    @Override
    public Long read(String text) {
        return Sizes.parse(text);
    }

    /** Formats a positive count exactly, in the largest binary unit that divides it. */
    static String text(long bytes) {
        int unit = Math.min(Long.numberOfTrailingZeros(bytes) / 10, 3);
        return (bytes >> (10 * unit)) + List.of("B", "KiB", "MiB", "GiB").get(unit);
    }
}
