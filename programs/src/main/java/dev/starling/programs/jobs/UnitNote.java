package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.work.Answer;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of an unsettled unit for a restart: a worker has it, or has answered.
 *
 * @param place the worker's public network; null where it has none
 * @param answer null while the worker computes
 */
record UnitNote(
        String worker, @Nullable Long place, @Nullable Answer answer) {
    private static final String NONE = "-";

    /** One word. */
    String text(Limits limits) {
        return String.join(
                ",",
                word(limits),
                worker,
                place == null ? NONE : place.toString(),
                answer == null ? NONE : answer.digest().hex() + ":" + answer.fuel());
    }

    /** Null when it is damaged or was made with other limits, with which honest workers may answer differently. */
    static @Nullable UnitNote of(String text, Limits limits) {
        String[] parts = text.split(",", -1);
        if (parts.length != 4 || !parts[0].equals(word(limits))) {
            return null;
        }
        try {
            return new UnitNote(
                    parts[1],
                    parts[2].equals(NONE) ? null : Long.valueOf(parts[2]),
                    parts[3].equals(NONE) ? null : SettledUnit.answer(parts[3]));
        } catch (IllegalArgumentException damaged) {
            return null;
        }
    }

    private static String word(Limits limits) {
        return limits.fuel() + ":" + limits.memoryBytes() + ":" + limits.outputBytes();
    }
}
