package dev.starling.autonat;

import dev.starling.encoding.Multiaddr;
import java.util.Optional;

/**
 * What came of a question whether an address can be dialed.
 *
 * @param outcome the answer
 * @param address which address it is about; empty where the server has tried none
 */
public record DialVerdict(Outcome outcome, Optional<Multiaddr> address) {
    /** What can come of it. */
    public enum Outcome {
        /** It was dialed, and answered. */
        REACHED,
        /** It was dialed in vain. */
        UNREACHABLE,
        /** The server did not try: it has no time, or no way to dial such addresses. */
        NOT_TRIED
    }
}
