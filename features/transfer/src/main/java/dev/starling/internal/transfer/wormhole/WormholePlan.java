package dev.starling.internal.transfer.wormhole;

import dev.starling.transfer.Code;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one side of a wormhole.
 *
 * @param code the code, or empty to generate one
 * @param words the number of words in a generated code
 * @param expects whether the other side should already be waiting, as for a receiver; the machine reports if it is not
 * @param again whether the code was used before; a sender then waits until the nameplate is free, and a receiver until
 *     it is claimed
 * @param shared whether several clients may use the code at the same time
 * @param lasting whether the code should be reusable later, for example to resume a transfer
 * @param versions the application's description of itself, which is read when the other side has arrived
 */
public record WormholePlan(
        Optional<Code> code,
        int words,
        boolean expects,
        boolean again,
        boolean shared,
        boolean lasting,
        Map<String, @Nullable Object> versions) {
    private static final int WORDS_MAX = 16;

    /**
     * Creates the settings.
     *
     * @throws IllegalArgumentException if the number of words is out of range
     */
    public WormholePlan {
        words = checkWords(words);
    }

    /**
     * Returns its argument.
     *
     * @throws IllegalArgumentException if a code cannot have that many words
     */
    public static int checkWords(int words) {
        if (words < 1 || words > WORDS_MAX) {
            throw new IllegalArgumentException("a code has 1 to " + WORDS_MAX + " words, not " + words);
        }
        return words;
    }
}
