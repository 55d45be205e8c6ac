package dev.starling.overlay.reputation;

import java.time.Duration;
import java.util.List;

/**
 * The parameters of the reputation protocols.
 *
 * @param preTrusted the peers that all peers trust initially; if it is empty, all peers are pre-trusted
 * @param weight the weight a of the pre-trusted peers in each round
 * @param every the length of a round
 * @param rounds the number of EigenTrust rounds
 * @param peers the number of peers in the network
 * @param ratedMax the maximum number of peers that one peer rates
 */
public record TrustConfig(
        List<Integer> preTrusted, double weight, Duration every, int rounds, int peers, int ratedMax) {
    public TrustConfig {
        preTrusted = List.copyOf(preTrusted);
        if (!(weight >= 0 && weight <= 1) || !every.isPositive() || rounds < 1 || peers < 1 || ratedMax < 1) {
            throw new IllegalArgumentException(
                    "weight must be from 0 to 1, and the other values must be positive: weight " + weight + ", every "
                            + every + ", rounds " + rounds + ", peers " + peers + ", ratedMax " + ratedMax);
        }
    }

    /** Returns a peer's initial trust p(i), before any transaction. */
    double prior(int peer) {
        if (preTrusted.isEmpty()) {
            return 1.0 / peers;
        }
        return preTrusted.contains(peer) ? 1.0 / preTrusted.size() : 0;
    }
}
