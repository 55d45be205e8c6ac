package dev.starling.gossipsub;

/**
 * What a peer does in a topic, and what it counts (gossipsub-v1.1.md, "Topic Parameters"): parts 1 to 4.
 *
 * @param weight of the topic as a whole
 * @param ofTime part 1: weight of each {@code quantumNs} in the mesh, up to {@code timeMax}
 * @param ofFirst part 2: weight of each message that came from this peer first
 * @param firstMax so many at most
 * @param firstFading what is left of them after each decay
 * @param mesh part 3, off by default, since it needs to know how much goes on in a topic
 * @param ofInvalid part 4: weight of the square of messages that should never have been passed on
 * @param invalidFading what is left of them after each decay
 */
public record TopicScoring(
        double weight,
        double ofTime,
        long quantumNs,
        double timeMax,
        double ofFirst,
        double firstMax,
        double firstFading,
        Deliveries mesh,
        double ofInvalid,
        double invalidFading) {
    private static final long SECOND = 1_000_000_000L;

    /** Good for any topic: whoever brings something is better than who does not, and who brings rubbish three times is not heard. */
    public static final TopicScoring DEFAULT =
            new TopicScoring(1, 0.001, SECOND, 600, 0.5, 10, 0.95, Deliveries.NONE, -10, 0.99);

    /** Checks the signs. */
    public TopicScoring {
        if (weight < 0 || ofTime < 0 || quantumNs < 1 || ofFirst < 0 || ofInvalid > 0) {
            throw new IllegalArgumentException("time and messages count for a peer, invalid ones against it");
        }
    }

    /** The same with a least number of messages from those in the mesh. */
    public TopicScoring mesh(Deliveries value) {
        return new TopicScoring(
                weight, ofTime, quantumNs, timeMax, ofFirst, firstMax, firstFading, value, ofInvalid, invalidFading);
    }

    /**
     * Part 3: who is in the mesh and passes on too little.
     *
     * @param weight of the square of what is missing
     * @param wanted so many messages, as they fade, are enough
     * @param max what is counted at most
     * @param fading what is left after each decay
     * @param afterNs in the mesh this begins to count
     * @param windowNs a copy that comes so soon after the first one counts as well
     * @param ofPast part 3b: weight of what was missing when the peer left the mesh
     * @param pastFading what is left of that after each decay
     */
    public record Deliveries(
            double weight,
            double wanted,
            double max,
            double fading,
            long afterNs,
            long windowNs,
            double ofPast,
            double pastFading) {
        /** Nothing is asked of anybody. */
        public static final Deliveries NONE = new Deliveries(0, 0, 1, 0.5, SECOND, 0, 0, 0.5);

        /** Checks the signs. */
        public Deliveries {
            if (weight > 0 || ofPast > 0 || wanted < 0 || max < wanted) {
                throw new IllegalArgumentException("what is missing counts against a peer");
            }
        }
    }
}
