package dev.starling.internal.spaces.acts;

import dev.starling.core.Bytes;
import java.util.Comparator;

/**
 * A prefix of a feed. The hash determines all its commits.
 *
 * @param length the number of commits
 */
public record Position(int length, Bytes hash) implements Comparable<Position> {
    private static final Comparator<Position> ORDER =
            Comparator.comparingInt(Position::length).thenComparing(Position::hash);

    @Override
    public int compareTo(Position other) {
        return ORDER.compare(this, other);
    }
}
