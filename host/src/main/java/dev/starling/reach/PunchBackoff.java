package dev.starling.reach;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Backoff;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts failed hole punches for each peer. Attempts continue while the peers are connected through a relay, because NATs restart and
 * laptops change networks.
 */
final class PunchBackoff {
    private static final Backoff BACKOFF = Backoff.of(
            Duration.ofSeconds(1),
            Duration.ofSeconds(10),
            Duration.ofMinutes(1),
            Duration.ofMinutes(5),
            Duration.ofMinutes(15),
            Duration.ofHours(1));

    private final Map<PeerId, Integer> failures = new HashMap<>();
    private final int skippedDelays;

    /** @param soon whether success depends on chance, so that an immediate retry is worthwhile */
    PunchBackoff(boolean soon) {
        skippedDelays = soon ? 0 : 1;
    }

    /** Records a failure and returns the delay before the next attempt, in nanoseconds. */
    long failed(PeerId peer) {
        return BACKOFF.delayNs(skippedDelays + failures.merge(peer, 1, Integer::sum));
    }

    void forget(PeerId peer) {
        failures.remove(peer);
    }
}
