package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.internal.programs.work.Answer;
import org.jspecify.annotations.Nullable;

/**
 * The persisted state of an unsettled unit: a worker holds it or has returned a result.
 *
 * @param place the worker's public network, or null
 * @param answer the result, or null while the worker computes
 */
record UnitNote(
        String worker, @Nullable Long place, @Nullable Answer answer) {
    private static final String NONE = "-";

    /** Encodes the note as a token without spaces. */
    String text(Limits limits) {
        return String.join(
                ",",
                word(limits),
                worker,
                place == null ? NONE : place.toString(),
                answer == null ? NONE : answer.digest().hex() + ":" + answer.fuel());
    }

    /**
     * Parses a note. Returns null if it is damaged or was written under other limits, with which honest workers may
     * produce other results.
     */
    static @Nullable UnitNote of(String text, Limits limits) {
        String[] parts = text.split(",", -1);
        if (parts.length != 4 || !parts[0].equals(word(limits))) {
            return null;
        }
        try {
            return new UnitNote(
                    parts[1],
                    parts[2].equals(NONE) ? null : Long.valueOf(parts[2]),
                    parts[3].equals(NONE) ? null : SettledUnit.parseResultToken(parts[3]));
        } catch (IllegalArgumentException damaged) {
            return null;
        }
    }

    private static String word(Limits limits) {
        return limits.fuel() + ":" + limits.memoryBytes() + ":" + limits.outputBytes();
    }
}
