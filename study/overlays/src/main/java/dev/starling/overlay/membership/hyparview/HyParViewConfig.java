package dev.starling.overlay.membership.hyparview;

import java.time.Duration;

/**
 * The parameters of HyParView.
 *
 * @param activeMax the size of the active view; the paper uses ⌈log10 N⌉ + 1
 * @param passiveMax the size of the passive view; the paper uses six times the active size
 * @param activeWalk the active random walk length (ARWL) of a FORWARDJOIN and a SHUFFLE
 * @param passiveWalk the passive random walk length (PRWL): the TTL at which a FORWARDJOIN's peer is added to the
 *     passive view
 * @param shuffleActive the number of active peers that a SHUFFLE offers
 * @param shufflePassive the number of passive peers that a SHUFFLE offers
 * @param periodNs the interval between shuffles, keep-alives and attempts to fill the active view
 * @param answerNs the timeout of a JOIN or NEIGHBOR request, after which the peer is considered unreachable
 * @param refreshNs the mean interval between refreshes through a contact, or {@link #NEVER}
 * @param silentPeriodsMax the number of silent periods after which a neighbour is considered failed; 0 disables
 *     keep-alives and relies on the links to report failures
 * @param replaceDisconnected whether a peer also looks for a replacement after a DISCONNECT, not only after a failure
 */
public record HyParViewConfig(
        int activeMax,
        int passiveMax,
        int activeWalk,
        int passiveWalk,
        int shuffleActive,
        int shufflePassive,
        long periodNs,
        long answerNs,
        long refreshNs,
        int silentPeriodsMax,
        boolean replaceDisconnected) {
    /** The value of {@code refreshNs} that disables refreshes. */
    public static final long NEVER = Long.MAX_VALUE;

    /**
     * The paper's values for 10,000 peers: views of 5 and 30, walk lengths of 6 and 3, and shuffles of 3 active and 4
     * passive peers. The period is 10 s and the refresh interval 5 minutes.
     */
    public static final HyParViewConfig DEFAULT = new HyParViewConfig(
            5,
            30,
            6,
            3,
            3,
            4,
            Duration.ofSeconds(10).toNanos(),
            Duration.ofSeconds(3).toNanos(),
            Duration.ofMinutes(5).toNanos(),
            3,
            true);

    public HyParViewConfig {
        if (activeMax < 2 || passiveMax < 1 || shuffleActive < 0 || shufflePassive < 0) {
            throw new IllegalArgumentException(
                    "HyParView needs an active view of at least 2, a passive view of at least 1"
                            + " and shuffle sizes of at least 0, not activeMax " + activeMax + ", passiveMax "
                            + passiveMax + ", shuffleActive " + shuffleActive + ", shufflePassive " + shufflePassive);
        }
        if (activeWalk < 1 || passiveWalk < 0 || passiveWalk > activeWalk) {
            throw new IllegalArgumentException(
                    "activeWalk must be at least 1 and passiveWalk from 0 to activeWalk, not " + activeWalk + " and "
                            + passiveWalk);
        }
        if (periodNs < 1 || answerNs < 1 || refreshNs < 1 || silentPeriodsMax < 0) {
            throw new IllegalArgumentException(
                    "times must be positive, and silentPeriodsMax at least 0: periodNs " + periodNs + ", answerNs "
                            + answerNs + ", refreshNs " + refreshNs + ", silentPeriodsMax " + silentPeriodsMax);
        }
    }

    /** Returns a copy with the given view sizes. */
    public HyParViewConfig views(int active, int passive) {
        return new HyParViewConfig(
                active,
                passive,
                activeWalk,
                passiveWalk,
                shuffleActive,
                shufflePassive,
                periodNs,
                answerNs,
                refreshNs,
                silentPeriodsMax,
                replaceDisconnected);
    }

    /** Returns a copy with the given period, request timeout and refresh interval. */
    public HyParViewConfig times(long newPeriodNs, long newAnswerNs, long newRefreshNs) {
        return new HyParViewConfig(
                activeMax,
                passiveMax,
                activeWalk,
                passiveWalk,
                shuffleActive,
                shufflePassive,
                newPeriodNs,
                newAnswerNs,
                newRefreshNs,
                silentPeriodsMax,
                replaceDisconnected);
    }

    /** Returns a copy with the given number of tolerated silent periods; 0 disables keep-alives. */
    public HyParViewConfig silentPeriodsMax(int periods) {
        return new HyParViewConfig(
                activeMax,
                passiveMax,
                activeWalk,
                passiveWalk,
                shuffleActive,
                shufflePassive,
                periodNs,
                answerNs,
                refreshNs,
                periods,
                replaceDisconnected);
    }

    /** Returns a copy in which replacement after a DISCONNECT is on or off. */
    public HyParViewConfig replaceDisconnected(boolean replace) {
        return new HyParViewConfig(
                activeMax,
                passiveMax,
                activeWalk,
                passiveWalk,
                shuffleActive,
                shufflePassive,
                periodNs,
                answerNs,
                refreshNs,
                silentPeriodsMax,
                replace);
    }

    /** Returns the maximum number of peers in a SHUFFLE: the two samples and the origin. */
    int shuffleMax() {
        return shuffleActive + shufflePassive + 1;
    }
}
