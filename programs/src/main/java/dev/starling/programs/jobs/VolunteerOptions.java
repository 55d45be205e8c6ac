package dev.starling.programs.jobs;

import java.time.Duration;

/**
 * What somebody lends.
 *
 * @param cores units at once
 * @param memoryBytes that a program may have for each; jobs that want more are refused
 * @param time after which a unit is ended
 */
public record VolunteerOptions(int cores, long memoryBytes, Duration time) {
    /** Every core; 256 MiB for each, and an hour. */
    public static final VolunteerOptions DEFAULT =
            new VolunteerOptions(Runtime.getRuntime().availableProcessors(), 256L << 20, Duration.ofHours(1));

    public VolunteerOptions {
        if (cores < 0 || memoryBytes < 1 || !time.isPositive()) {
            throw new IllegalArgumentException("one lends cores from 0 on, memory and time, not " + cores + ", "
                    + memoryBytes + " bytes, " + time);
        }
    }
}
