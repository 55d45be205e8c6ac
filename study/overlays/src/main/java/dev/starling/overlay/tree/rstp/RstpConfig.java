package dev.starling.overlay.tree.rstp;

import java.time.Duration;

/**
 * The timers of 802.1D-2004 table 17-1, and the limits of a bridge.
 *
 * @param helloNs the hello time; received information expires after three missed hellos (§17.21.23)
 * @param maxAgeNs the age beyond which root information is discarded; a new port without an agreement waits equally
 *     long
 * @param ageStepNs the amount by which each bridge increases the message age
 * @param forwardDelayNs how long a former root port counts as a recent root port
 * @param edgeDelayNs the silence after which a proposing port is considered an edge port (§17.25), if {@code autoEdge}
 *     is set
 * @param autoEdge whether edge ports are detected automatically; off by default, because a silent peer has usually
 *     failed
 * @param transmitHold the maximum number of BPDUs that a port sends per second
 * @param linkCost the path cost of every link
 * @param hopsMax the maximum number of links that an item crosses
 * @param seenMax the number of ids remembered to detect duplicates
 * @param portsMax the maximum number of links
 */
public record RstpConfig(
        long helloNs,
        long maxAgeNs,
        long ageStepNs,
        long forwardDelayNs,
        long edgeDelayNs,
        boolean autoEdge,
        int transmitHold,
        int linkCost,
        int hopsMax,
        int seenMax,
        int portsMax) {
    /**
     * The defaults: hello time 2 s, max age 20 s, age step 1 s, forward delay 15 s, edge delay 3 s, no automatic edge
     * detection, 6 BPDUs per second, link cost 1, 255 hops, 4096 ids and 1024 links.
     */
    public static final RstpConfig DEFAULT =
            new RstpConfig(seconds(2), seconds(20), seconds(1), seconds(15), seconds(3), false, 6, 1, 255, 4096, 1024);

    public RstpConfig {
        if (helloNs < 1 || ageStepNs < 1 || ageStepNs >= maxAgeNs || forwardDelayNs < 0 || edgeDelayNs < 0) {
            throw new IllegalArgumentException("helloNs and ageStepNs must be positive, ageStepNs below maxAgeNs,"
                    + " and the delays not negative: helloNs "
                    + helloNs + ", maxAgeNs " + maxAgeNs + ", ageStepNs " + ageStepNs + ", forwardDelayNs "
                    + forwardDelayNs + ", edgeDelayNs " + edgeDelayNs);
        }
        if (transmitHold < 1 || linkCost < 1 || hopsMax < 1 || seenMax < 1 || portsMax < 1) {
            throw new IllegalArgumentException("costs and limits must be at least 1: transmitHold " + transmitHold
                    + ", linkCost " + linkCost + ", hopsMax " + hopsMax + ", seenMax " + seenMax + ", portsMax "
                    + portsMax);
        }
    }

    private static long seconds(int seconds) {
        return Duration.ofSeconds(seconds).toNanos();
    }

    /** Returns a copy with the given limit of BPDUs per second. */
    public RstpConfig transmitHold(int bpdus) {
        return new RstpConfig(
                helloNs,
                maxAgeNs,
                ageStepNs,
                forwardDelayNs,
                edgeDelayNs,
                autoEdge,
                bpdus,
                linkCost,
                hopsMax,
                seenMax,
                portsMax);
    }

    /** Returns a copy with automatic edge detection on or off. */
    public RstpConfig autoEdge(boolean enabled) {
        return new RstpConfig(
                helloNs,
                maxAgeNs,
                ageStepNs,
                forwardDelayNs,
                edgeDelayNs,
                enabled,
                transmitHold,
                linkCost,
                hopsMax,
                seenMax,
                portsMax);
    }
}
