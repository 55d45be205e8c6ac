package dev.starling.programs.jobs;

import dev.starling.compute.Outcome;
import dev.starling.core.Bytes;
import dev.starling.work.Answer;
import java.util.List;

/**
 * What a unit has come to, by the word of those who agree on it.
 *
 * @param workers their peer ids, or {@link Job#OWN}
 */
public record SettledUnit(int unit, Outcome outcome, List<String> workers) {
    public SettledUnit {
        workers = List.copyOf(workers);
    }

    /** By which others are compared with it, for {@link Job#recall}: digest and steps. */
    public String answer() {
        Answer answer = Bench.answer(outcome);
        return answer.digest().hex() + ":" + answer.fuel();
    }

    static Answer answer(String text) {
        if (text.isEmpty()) {
            return new Answer(Bytes.EMPTY, 0);
        }
        int colon = text.indexOf(':');
        if (colon < 0) {
            throw new IllegalArgumentException("an answer is a digest, a colon and steps, not \"" + text + "\"");
        }
        return new Answer(Bytes.fromHex(text.substring(0, colon)), Long.parseLong(text.substring(colon + 1)));
    }
}
