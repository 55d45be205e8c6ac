package dev.starling.lab.experiment;

import java.util.List;

/**
 * The result of testing a claim.
 *
 * @param measured the statistics of each point
 * @param seconds the wall-clock time taken, or 0 if the finding was read from an earlier run
 */
public record Finding(Claim claim, List<Summary.Spread> measured, Claim.Verdict verdict, double seconds) {
    /** Returns the largest deviation of any point, in multiples of its tolerance. */
    public double worst() {
        double worst = 0;
        for (int i = 0; i < measured.size(); i++) {
            worst = Math.max(
                    worst, claim.points().get(i).deviation(measured.get(i).mean()));
        }
        return worst;
    }
}
