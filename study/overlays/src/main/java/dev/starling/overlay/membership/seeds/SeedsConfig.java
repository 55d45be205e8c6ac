package dev.starling.overlay.membership.seeds;

import java.time.Duration;

/**
 * The parameters of membership through seed nodes.
 *
 * @param viewMax the maximum number of entries in a response
 * @param listMax the capacity of a seed's list; further peers must wait for a lease to expire
 * @param seedsMax the maximum number of seeds with which a peer registers
 * @param periodNs the interval between registrations
 * @param leaseNs the duration of a lease, which should span several periods to tolerate loss
 */
public record SeedsConfig(int viewMax, int listMax, int seedsMax, long periodNs, long leaseNs) {
    /** Views of 20, lists of about a million and 8 seeds; a 35 s lease is renewed every 10 s. */
    public static final SeedsConfig DEFAULT = new SeedsConfig(
            20,
            1 << 20,
            8,
            Duration.ofSeconds(10).toNanos(),
            Duration.ofSeconds(35).toNanos());

    public SeedsConfig {
        if (viewMax < 1 || listMax < 1 || seedsMax < 1 || periodNs < 1 || leaseNs < periodNs) {
            throw new IllegalArgumentException("all values must be at least 1, and leaseNs at least periodNs: viewMax "
                    + viewMax
                    + ", listMax " + listMax + ", seedsMax " + seedsMax + ", periodNs " + periodNs + ", leaseNs "
                    + leaseNs);
        }
    }

    /** Returns a copy with the given view size. */
    public SeedsConfig viewMax(int entries) {
        return new SeedsConfig(entries, listMax, seedsMax, periodNs, leaseNs);
    }

    /** Returns a copy with the given period and lease duration. */
    public SeedsConfig times(Duration period, Duration lease) {
        return new SeedsConfig(viewMax, listMax, seedsMax, period.toNanos(), lease.toNanos());
    }
}
