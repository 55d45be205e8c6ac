package dev.starling.gossipsub;

import static dev.starling.util.Nanos.SECOND;

/**
 * The scoring parameters of one topic, P1 to P4 (gossipsub-v1.1.md, "Topic Parameters").
 *
 * @param weight the weight of the topic as a whole
 * @param ofTime P1: the weight of each {@code quantumNs} spent in the mesh, for up to {@code timeMax} quanta
 * @param ofFirst P2: the weight of each message that the peer delivered first
 * @param firstMax the cap on the counter of first deliveries
 * @param firstFading the decay factor of that counter
 * @param mesh P3, which is off by default because it requires knowledge of the topic's message rate
 * @param ofInvalid P4: the weight of the square of the number of invalid messages
 * @param invalidFading the decay factor of the counter of invalid messages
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
    /**
     * Parameters that suit any topic. First deliveries raise a peer's score, and three invalid messages get it
     * graylisted.
     */
    public static final TopicScoring DEFAULT =
            new TopicScoring(1, 0.001, SECOND, 600, 0.5, 10, 0.95, Deliveries.NONE, -10, 0.99);

    /** Checks the signs of the weights. */
    public TopicScoring {
        if (weight < 0 || ofTime < 0 || quantumNs < 1 || ofFirst < 0 || ofInvalid > 0) {
            throw new IllegalArgumentException(
                    "invalid topic scoring parameters: weight, ofTime and ofFirst must not be negative,"
                            + " ofInvalid must not be positive, and quantumNs must be positive, but they are weight "
                            + weight + ", ofTime " + ofTime + ", ofFirst " + ofFirst + ", ofInvalid " + ofInvalid
                            + ", quantumNs " + quantumNs);
        }
    }

    /** Returns a copy that requires a minimum delivery rate from mesh peers. */
    public TopicScoring mesh(Deliveries value) {
        return new TopicScoring(
                weight, ofTime, quantumNs, timeMax, ofFirst, firstMax, firstFading, value, ofInvalid, invalidFading);
    }

    /**
     * The parameters of P3, the penalty for a mesh peer that delivers too few messages.
     *
     * @param weight the weight of the square of the deficit
     * @param wanted the threshold that the decaying delivery counter must reach
     * @param max the cap on the delivery counter
     * @param fading the decay factor of the delivery counter
     * @param afterNs the time in the mesh after which the penalty applies
     * @param windowNs the period after a message's first delivery in which a duplicate also counts as a delivery
     * @param ofPast P3b: the weight of the deficit that the peer had when it left the mesh
     * @param pastFading the decay factor of P3b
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
        /** Disables the penalty. */
        public static final Deliveries NONE = new Deliveries(0, 0, 1, 0.5, SECOND, 0, 0, 0.5);

        /** Checks the signs of the weights and the range of the threshold. */
        public Deliveries {
            if (weight > 0 || ofPast > 0 || wanted < 0 || max < wanted) {
                throw new IllegalArgumentException("invalid mesh delivery parameters: they must satisfy weight <= 0,"
                        + " ofPast <= 0 and 0 <= wanted <= max, but they are weight " + weight + ", ofPast " + ofPast
                        + ", wanted " + wanted + ", max " + max);
            }
        }
    }
}
