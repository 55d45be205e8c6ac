package dev.starling.compute;

import java.time.Duration;

/**
 * The resource limits of one run.
 *
 * @param fuel the number of instructions
 * @param memoryBytes the program's memory, in whole pages of 64 KiB
 * @param outputBytes the size of its output
 * @param time the wall-clock time after which it is killed; unlike the others, this limit is not deterministic
 */
public record Limits(long fuel, long memoryBytes, int outputBytes, Duration time) {
    /** The defaults for one's own programs: fuel for several minutes, and 64 MiB of memory. */
    public static final Limits DEFAULT = new Limits(1_000_000_000_000L, 64L << 20, 16 << 20, Duration.ofMinutes(30));

    private static final long PAGE = 64L << 10;
    private static final long MEMORY_MAX = 2L << 30;

    /** Validates the limits. */
    public Limits {
        if (fuel < 1 || memoryBytes < PAGE || memoryBytes >= MEMORY_MAX || outputBytes < 0 || !time.isPositive()) {
            throw new IllegalArgumentException("the limits need fuel of at least 1, memory from 64 KiB to less than"
                    + " 2 GiB, an output size of at least 0 and a positive time, not fuel "
                    + fuel + ", memory " + memoryBytes + " bytes, output " + outputBytes + " bytes and time "
                    + time);
        }
    }

    int pages() {
        return (int) (memoryBytes / PAGE);
    }
}
