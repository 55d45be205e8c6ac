package dev.starling.testing;

/**
 * The test tier, which decides how many seeds a randomized test runs. The build sets the system property
 * {@code starling.test.tier} to {@code fast} or {@code full}. Without the property, tests run in the full tier.
 */
public enum Tier {
    FAST,
    FULL;

    private static final int FAST_SEEDS_MIN = 2;
    private static final int FAST_DIVISOR = 10;

    /** Returns the tier of this test run. */
    public static Tier current() {
        return parse(System.getProperty("starling.test.tier", "full"));
    }

    static Tier parse(String name) {
        return switch (name) {
            case "fast" -> FAST;
            case "full" -> FULL;
            default -> throw new IllegalArgumentException("starling.test.tier must be fast or full, not " + name);
        };
    }

    /**
     * Returns how many seeds a test runs: all of them in the full tier, and a tenth, but at least two, in the fast tier. Use it
     * only where each seed is checked by itself; a threshold on a total over all seeds needs all of them.
     */
    public static int seeds(int all) {
        return current().seedsOf(all);
    }

    /** Returns the count for the current tier, for a test that the default of {@link #seeds} does not suit. */
    public static int count(int fast, int full) {
        return current() == FAST ? fast : full;
    }

    int seedsOf(int all) {
        return this == FULL ? all : Math.min(all, Math.max(FAST_SEEDS_MIN, all / FAST_DIVISOR));
    }
}
