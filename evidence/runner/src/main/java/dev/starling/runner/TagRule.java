package dev.starling.runner;

import java.util.Optional;
import java.util.Set;

/** Compares the tags of a test with its measured time. The ranges overlap widely, because machines and their loads differ. */
final class TagRule {
    private static final double UNTAGGED_CPU_SECONDS_MAX = 10;
    private static final double LARGE_CPU_SECONDS_MAX = 90;
    private static final double SLOW_SECONDS_MIN = 0.5;

    private TagRule() {}

    /** Returns the tag that a test needs instead of its own, if those do not fit. */
    static Optional<String> correction(Set<String> tags, double seconds, double cpuSeconds) {
        if (tags.contains("slow")) {
            // A system test can spend its time in waits and in other processes.
            return (tags.contains("system") ? seconds : cpuSeconds) < SLOW_SECONDS_MIN
                    ? Optional.of("large")
                    : Optional.empty();
        } else if (cpuSeconds > LARGE_CPU_SECONDS_MAX) {
            return Optional.of("slow");
        }
        boolean isFast = !tags.contains("large") && !tags.contains("system");
        return isFast && cpuSeconds > UNTAGGED_CPU_SECONDS_MAX ? Optional.of("large") : Optional.empty();
    }
}
