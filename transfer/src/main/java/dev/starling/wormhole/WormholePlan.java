package dev.starling.wormhole;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What one side of a wormhole begins with.
 *
 * @param code empty to get a new one
 * @param words of a new code
 * @param expects whether somebody should be waiting already, as the sender is for whoever receives: tells where nobody does
 * @param again whether the code has been used before: whoever gives waits until its place is free, and whoever expects somebody until it is not
 * @param shared whether several may come for the code at one moment
 * @param lasting whether the code is to serve again later, as for a file that breaks off
 * @param versions what the application says of itself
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

    /** Checks what can be checked before it is tried. */
    public WormholePlan {
        if (words < 1 || words > WORDS_MAX) {
            throw new IllegalArgumentException("a code has 1 to " + WORDS_MAX + " words, not " + words);
        }
    }
}
