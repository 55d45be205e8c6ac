package dev.starling.overlay.tree.stp;

import java.time.Duration;

/**
 * The timers of 802.1D-1998 table 8-3, and the limits of a bridge.
 *
 * @param helloNs the interval between the root's hellos
 * @param maxAgeNs the lifetime of received information, from which its message age is subtracted
 * @param forwardDelayNs the forward delay; a port waits twice this long before it forwards
 * @param ageStepNs the amount by which each bridge increases the message age
 * @param linkCost the path cost of every link
 * @param hopsMax the maximum number of links that an item crosses
 * @param seenMax the number of ids remembered to detect duplicates
 * @param portsMax the maximum number of links
 */
public record SpanningTreeConfig(
        long helloNs,
        long maxAgeNs,
        long forwardDelayNs,
        long ageStepNs,
        int linkCost,
        int hopsMax,
        int seenMax,
        int portsMax) {
    /**
     * The defaults: hello time 2 s, max age 20 s, forward delay 15 s, age step 1 s, link cost 1, 255 hops, 4096 ids and
     * 1024 links.
     */
    public static final SpanningTreeConfig DEFAULT = new SpanningTreeConfig(
            Duration.ofSeconds(2).toNanos(),
            Duration.ofSeconds(20).toNanos(),
            Duration.ofSeconds(15).toNanos(),
            Duration.ofSeconds(1).toNanos(),
            1,
            255,
            4096,
            1024);

    public SpanningTreeConfig {
        if (helloNs < 1 || maxAgeNs <= helloNs || forwardDelayNs < 0 || ageStepNs < 1 || ageStepNs >= maxAgeNs) {
            throw new IllegalArgumentException("helloNs and ageStepNs must be positive and below maxAgeNs,"
                    + " and forwardDelayNs not negative: helloNs " + helloNs + ", maxAgeNs " + maxAgeNs
                    + ", forwardDelayNs " + forwardDelayNs + ", ageStepNs " + ageStepNs);
        }
        if (linkCost < 1 || hopsMax < 1 || seenMax < 1 || portsMax < 1) {
            throw new IllegalArgumentException("costs and limits must be at least 1: linkCost " + linkCost
                    + ", hopsMax " + hopsMax + ", seenMax " + seenMax + ", portsMax " + portsMax);
        }
    }
}
