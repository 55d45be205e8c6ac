package dev.starling.gossipsub;

/**
 * What counts for and against a peer (gossipsub-v1.1.md, "Peer Scoring"), beside what it does in topics: parts 5 to 7. Whatever counts
 * against somebody has a negative weight.
 *
 * @param topicsMax what topics may add up to
 * @param ofApplication weight of what the application says, part 5
 * @param ofAddress weight of the square of how many peers too many come from one address, part 6
 * @param peersOfAddress so many are not too many; private addresses count for nobody
 * @param ofBehaviour weight of the square of misdeeds, part 7
 * @param misdeedsFree so many count for nothing
 * @param fading what is left of misdeeds after each decay
 * @param decayNs how often everything fades
 * @param zero what is less than that is nothing
 * @param retainNs how long the score of somebody who has gone is remembered
 * @param thresholds what follows from a score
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
    private static final long SECOND = 1_000_000_000L;

    /** As js has it. */
    public static final PeerScoring DEFAULT =
            new PeerScoring(10, 1, -5, 10, -10, 0, 0.2, SECOND, 0.1, 3600 * SECOND, Thresholds.DEFAULT);

    /** Checks the signs. */
    public PeerScoring {
        if (ofAddress > 0 || ofBehaviour > 0 || ofApplication < 0 || fading <= 0 || fading >= 1 || decayNs < 1) {
            throw new IllegalArgumentException("what counts against a peer has a negative weight, and fades");
        }
    }

    /** The same with so many peers of one address. */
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
     * What follows from a score. One below 0 is enough to be out of every mesh.
     *
     * @param gossip below it no gossip goes to a peer, and none is taken
     * @param publish below it own messages are not sent to it
     * @param graylist below it nothing of it is read
     * @param exchange from it on it may name others
     * @param improve a mesh whose median is lower looks for better peers
     */
    public record Thresholds(double gossip, double publish, double graylist, double exchange, double improve) {
        static final Thresholds DEFAULT = new Thresholds(-10, -50, -80, 10, 1);

        /** Checks the order. */
        public Thresholds {
            if (gossip > 0 || publish > gossip || graylist > publish || exchange < 0 || improve < 0) {
                throw new IllegalArgumentException(
                        "thresholds fall from gossip over publish to graylist, none of them above 0");
            }
        }
    }
}
