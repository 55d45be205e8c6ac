package dev.starling.gossipsub;

import static dev.starling.util.Nanos.SECOND;

/**
 * The topic-independent peer scoring parameters, P5 to P7 (gossipsub-v1.1.md, "Peer Scoring"). Penalties have negative
 * weights.
 *
 * @param topicsMax the cap on the sum of the topic scores
 * @param ofApplication the weight of the application-specific score (P5)
 * @param ofAddress the weight of the IP colocation factor, the square of the number of excess peers on one address (P6)
 * @param peersOfAddress the number of peers on one address that carries no penalty; private addresses are exempt
 * @param ofBehaviour the weight of the square of the behaviour penalty counter (P7)
 * @param misdeedsFree the threshold up to which the behaviour penalty counter has no effect
 * @param fading the factor by which the behaviour penalty counter is multiplied at each decay
 * @param decayNs the decay interval
 * @param zero the value below which a decaying counter is set to zero
 * @param retainNs the time for which the score of a disconnected peer is retained
 * @param thresholds the score thresholds
 */
public record PeerScoring(
        double topicsMax,
        double ofApplication,
        double ofAddress,
        int peersOfAddress,
        double ofBehaviour,
        double misdeedsFree,
        double fading,
        long decayNs,
        double zero,
        long retainNs,
        Thresholds thresholds) {
    /** The values that js-libp2p uses. */
    public static final PeerScoring DEFAULT =
            new PeerScoring(10, 1, -5, 10, -10, 0, 0.2, SECOND, 0.1, 3600 * SECOND, Thresholds.DEFAULT);

    /** Checks the signs of the weights and the range of the decay parameters. */
    public PeerScoring {
        if (ofAddress > 0 || ofBehaviour > 0 || ofApplication < 0 || fading <= 0 || fading >= 1 || decayNs < 1) {
            throw new IllegalArgumentException(
                    "invalid peer scoring parameters: they must satisfy ofAddress <= 0, ofBehaviour <= 0,"
                            + " ofApplication >= 0, 0 < fading < 1 and decayNs > 0, but they are ofAddress " + ofAddress
                            + ", ofBehaviour " + ofBehaviour + ", ofApplication " + ofApplication + ", fading " + fading
                            + ", decayNs " + decayNs);
        }
    }

    /** Returns a copy with the given IP colocation threshold. */
    public PeerScoring peersOfAddress(int value) {
        return new PeerScoring(
                topicsMax,
                ofApplication,
                ofAddress,
                value,
                ofBehaviour,
                misdeedsFree,
                fading,
                decayNs,
                zero,
                retainNs,
                thresholds);
    }

    /**
     * The score thresholds. In addition, any negative score excludes a peer from every mesh. The first three thresholds apply to the
     * score without the IP colocation factor.
     *
     * @param gossip the score below which no gossip is sent to a peer or accepted from it
     * @param publish the score below which our own messages are not sent to a peer
     * @param graylist the score below which all RPCs from a peer are ignored
     * @param exchange the minimum score at which a peer's exchange lists are accepted
     * @param improve the median mesh score below which opportunistic grafting starts
     */
    public record Thresholds(double gossip, double publish, double graylist, double exchange, double improve) {
        static final Thresholds DEFAULT = new Thresholds(-10, -50, -80, 10, 1);

        /** Checks the order of the thresholds. */
        public Thresholds {
            if (gossip > 0 || publish > gossip || graylist > publish || exchange < 0 || improve < 0) {
                throw new IllegalArgumentException("invalid score thresholds: they must satisfy graylist <= publish <="
                        + " gossip <= 0, exchange >= 0 and improve >= 0, but they are graylist " + graylist
                        + ", publish " + publish + ", gossip " + gossip + ", exchange " + exchange + ", improve "
                        + improve);
            }
        }
    }
}
