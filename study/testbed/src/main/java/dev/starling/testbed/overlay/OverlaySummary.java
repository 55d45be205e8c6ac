package dev.starling.testbed.overlay;

import java.util.List;

/**
 * The results of an overlay job.
 *
 * @param rounds all rounds
 * @param losses the effect of each kill
 * @param transfersDone the number of downloads that were completed and verified
 * @param ok whether all rounds before the first kill, and the last round, reached everything reachable; if the server
 *     is dead, the last round may instead reach nothing
 */
public record OverlaySummary(
        String world,
        OverlayKind overlay,
        int peers,
        int alive,
        List<OverlayRound> rounds,
        List<Loss> losses,
        int transfersDone,
        int transfersFailed,
        boolean ok) {
    /**
     * A kill and its effect.
     *
     * @param round the first round after it
     * @param before the fraction reached in the preceding round, or NaN if there was none
     * @param after the fraction reached in the following round
     * @param healed the number of rounds until everything reachable was reached again: 0 for immediately, −1 for never
     */
    public record Loss(String what, int round, double before, double after, int healed) {}
}
