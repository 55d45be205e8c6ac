package dev.starling.overlay.epidemic.dandelion;

import dev.starling.overlay.epidemic.flood.FloodConfig;
import java.time.Duration;

/**
 * The parameters of Dandelion.
 *
 * @param fluff the probability that a peer ends a stem; 0.1 by default
 * @param epoch how long a peer uses the same stem relays; 10 min by default
 * @param failSafe the time after which a stem peer floods an item whose flood it has not seen
 * @param stemsMax the maximum number of items for whose flood a peer waits
 * @param flood the parameters of the fluff phase
 */
public record DandelionConfig(double fluff, Duration epoch, Duration failSafe, int stemsMax, FloodConfig flood) {
    /** The defaults, which give stems of ten links on average. */
    public static final DandelionConfig DEFAULT =
            new DandelionConfig(0.1, Duration.ofMinutes(10), Duration.ofSeconds(30), 1024, FloodConfig.DEFAULT);

    public DandelionConfig {
        if (!(fluff > 0 && fluff <= 1) || !epoch.isPositive() || !failSafe.isPositive() || stemsMax < 1) {
            throw new IllegalArgumentException(
                    "fluff must be above 0 and at most 1, and the other values must be positive: fluff " + fluff
                            + ", epoch " + epoch + ", failSafe " + failSafe + ", stemsMax " + stemsMax);
        }
    }

    /** Returns a copy with the given fluff probability and flood parameters. */
    public DandelionConfig with(double probability, FloodConfig other) {
        return new DandelionConfig(probability, epoch, failSafe, stemsMax, other);
    }
}
