package dev.starling.programs.jobs;

import dev.starling.config.ImmutableSettings;
import java.time.Duration;

/** The resources that a volunteer offers. */
public final class VolunteerOptions extends ImmutableSettings<VolunteerOptions> {
    /** The defaults: all cores, 256 MiB for each, and one hour per unit. */
    public static final VolunteerOptions DEFAULT = new VolunteerOptions();

    private int cores = Runtime.getRuntime().availableProcessors();
    private long memoryBytes = 256L << 20;
    private Duration time = Duration.ofHours(1);

    private VolunteerOptions() {}

    @Override
    protected void validate() {
        if (cores < 0 || memoryBytes < 1 || !time.isPositive()) {
            throw new IllegalArgumentException(
                    "a volunteer needs zero or more cores, and positive memory and time, not cores " + cores
                            + ", memoryBytes " + memoryBytes + ", time " + time);
        }
    }

    /** Returns the number of concurrent units. */
    public int cores() {
        return cores;
    }

    /** Returns a copy with another value for {@link #cores()}. */
    public VolunteerOptions cores(int value) {
        return with(copy -> copy.cores = value);
    }

    /** Returns the memory limit of each unit; jobs that need more are declined. */
    public long memoryBytes() {
        return memoryBytes;
    }

    /** Returns a copy with another value for {@link #memoryBytes()}. */
    public VolunteerOptions memoryBytes(long value) {
        return with(copy -> copy.memoryBytes = value);
    }

    /** Returns the time after which a unit is killed. */
    public Duration time() {
        return time;
    }

    /** Returns a copy with another value for {@link #time()}. */
    public VolunteerOptions time(Duration value) {
        return with(copy -> copy.time = value);
    }
}
