package dev.starling.programs.jobs;

import java.time.Duration;

/**
 * The resources that a volunteer offers. Immutable.
 *
 * @param cores the number of concurrent units
 * @param memoryBytes the memory limit of each unit; jobs that need more are declined
 * @param time the time after which a unit is killed
 */
public record VolunteerOptions(int cores, long memoryBytes, Duration time) {
    /** The defaults: all cores, 256 MiB for each, and one hour per unit. */
    public static final VolunteerOptions DEFAULT =
            new VolunteerOptions(Runtime.getRuntime().availableProcessors(), 256L << 20, Duration.ofHours(1));

    public VolunteerOptions {
        if (cores < 0 || memoryBytes < 1 || !time.isPositive()) {
            throw new IllegalArgumentException(
                    "a volunteer needs zero or more cores, and positive memory and time, not cores " + cores
                            + ", memoryBytes " + memoryBytes + ", time " + time);
        }
    }
}
