package dev.starling.reach;

import dev.starling.encoding.PeerId;
import java.util.HashMap;
import java.util.Map;

/**
 * When a direct way to a peer is looked for again, after one was not found: NATs restart, and laptops come home. For as long as both are
 * connected over a relay.
 */
final class Again {
    private static final long SECOND = 1_000_000_000L;
    private static final long[] PAUSES_NS = {SECOND, 10 * SECOND, 60 * SECOND, 300 * SECOND, 900 * SECOND, 3600 * SECOND
    };

    private final Map<PeerId, Integer> failures = new HashMap<>();
    private final int first;

    /** @param soon whether chance has a part in it, so that the next attempt may do better at once */
    Again(boolean soon) {
        first = soon ? 0 : 1;
    }

    /** It has failed once more; how long to wait. */
    long failed(PeerId peer) {
        return PAUSES_NS[Math.min(first + failures.merge(peer, 1, Integer::sum), PAUSES_NS.length) - 1];
    }

    void forget(PeerId peer) {
        failures.remove(peer);
    }
}
