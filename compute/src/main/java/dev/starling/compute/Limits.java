package dev.starling.compute;

import java.time.Duration;

/**
 * What a run may take.
 *
 * @param fuel steps
 * @param memoryBytes of the program, in whole pages of 64 KiB
 * @param outputBytes that it may write
 * @param time until it is killed; not the same on every machine
 */
public record Limits(long fuel, long memoryBytes, int outputBytes, Duration time) {
    /** For programs of one's own: some minutes, 64 MiB. */
    public static final Limits DEFAULT = new Limits(1_000_000_000_000L, 64L << 20, 16 << 20, Duration.ofMinutes(30));

    private static final long PAGE = 64L << 10;
    private static final long MEMORY_MAX = 2L << 30;

    /** Checks them. */
    public Limits {
        if (fuel < 1 || memoryBytes < PAGE || memoryBytes >= MEMORY_MAX || outputBytes < 0 || !time.isPositive()) {
            throw new IllegalArgumentException(
                    "a run has at least one step, 64 KiB to less than 2 GiB of memory, and some time");
        }
    }

    int pages() {
        return (int) (memoryBytes / PAGE);
    }
}
