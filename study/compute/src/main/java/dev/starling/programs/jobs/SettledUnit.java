package dev.starling.programs.jobs;

import dev.starling.compute.Outcome;
import dev.starling.core.Bytes;
import dev.starling.internal.programs.work.Answer;
import java.util.List;

/**
 * The accepted result of a unit. Immutable.
 *
 * @param unit the unit's number
 * @param outcome the result
 * @param workers the peer ids of the workers that agree on it, or {@link Job#OWN}
 */
public record SettledUnit(int unit, Outcome outcome, List<String> workers) {
    public SettledUnit {
        workers = List.copyOf(workers);
    }

    /** Returns the result's digest and fuel in the form that {@link Job#restoreSettled} takes. */
    public String resultToken() {
        Answer answer = UnitExecutor.answer(outcome);
        return answer.digest().hex() + ":" + answer.fuel();
    }

    static Answer parseResultToken(String text) {
        if (text.isEmpty()) {
            return new Answer(Bytes.EMPTY, 0);
        }
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("a stored result must have the form DIGEST:STEPS, not \"" + text + "\"");
        }
        return new Answer(Bytes.fromHex(text.substring(0, colon)), Long.parseLong(text.substring(colon + 1)));
    }
}
