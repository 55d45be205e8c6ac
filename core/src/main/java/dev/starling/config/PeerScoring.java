package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.SECOND;

/**
 * The topic-independent peer scoring parameters, P5 to P7 (gossipsub-v1.1.md, "Peer Scoring"). Penalties have negative
 * weights.
 */
public final class PeerScoring extends ImmutableSettings<PeerScoring> {
    /** The values that js-libp2p uses. */
    public static final PeerScoring DEFAULT = new PeerScoring();

    private double topicScoreCap = 10;
    private double applicationWeight = 1;
    private double ipColocationWeight = -5;
    private int ipColocationThreshold = 10;
    private double behaviourWeight = -10;
    private double behaviourThreshold = 0;
    private double behaviourDecay = 0.2;
    private long decayIntervalNs = SECOND;
    private double decayToZero = 0.1;
    private long retainNs = 3600 * SECOND;
    private Thresholds thresholds = Thresholds.DEFAULT;

    private PeerScoring() {}

    @Override
    protected void validate() {
        if (ipColocationWeight > 0
                || behaviourWeight > 0
                || applicationWeight < 0
                || behaviourDecay <= 0
                || behaviourDecay >= 1
                || decayIntervalNs < 1) {
            throw new IllegalArgumentException(
                    "invalid peer scoring parameters: they must satisfy ipColocationWeight <= 0, behaviourWeight <= 0,"
                            + " applicationWeight >= 0, 0 < behaviourDecay < 1 and decayIntervalNs > 0, but they are ipColocationWeight "
                            + ipColocationWeight
                            + ", behaviourWeight " + behaviourWeight + ", applicationWeight " + applicationWeight
                            + ", behaviourDecay " + behaviourDecay
                            + ", decayIntervalNs " + decayIntervalNs);
        }
    }

    /** Returns the cap on the sum of the topic scores. */
    public double topicScoreCap() {
        return topicScoreCap;
    }

    /** Returns a copy with another value for {@link #topicScoreCap()}. */
    public PeerScoring topicScoreCap(double value) {
        return with(copy -> copy.topicScoreCap = value);
    }

    /** Returns the weight of the application-specific score (P5). */
    public double applicationWeight() {
        return applicationWeight;
    }

    /** Returns a copy with another value for {@link #applicationWeight()}. */
    public PeerScoring applicationWeight(double value) {
        return with(copy -> copy.applicationWeight = value);
    }

    /** Returns the weight of the IP colocation factor, the square of the number of excess peers on one address (P6). */
    public double ipColocationWeight() {
        return ipColocationWeight;
    }

    /** Returns a copy with another value for {@link #ipColocationWeight()}. */
    public PeerScoring ipColocationWeight(double value) {
        return with(copy -> copy.ipColocationWeight = value);
    }

    /** Returns the number of peers on one address that carries no penalty; private addresses are exempt. */
    public int ipColocationThreshold() {
        return ipColocationThreshold;
    }

    /** Returns a copy with the given IP colocation threshold. */
    public PeerScoring ipColocationThreshold(int value) {
        return with(copy -> copy.ipColocationThreshold = value);
    }

    /** Returns the weight of the square of the behaviour penalty counter (P7). */
    public double behaviourWeight() {
        return behaviourWeight;
    }

    /** Returns a copy with another value for {@link #behaviourWeight()}. */
    public PeerScoring behaviourWeight(double value) {
        return with(copy -> copy.behaviourWeight = value);
    }

    /** Returns the threshold up to which the behaviour penalty counter has no effect. */
    public double behaviourThreshold() {
        return behaviourThreshold;
    }

    /** Returns a copy with another value for {@link #behaviourThreshold()}. */
    public PeerScoring behaviourThreshold(double value) {
        return with(copy -> copy.behaviourThreshold = value);
    }

    /** Returns the factor by which the behaviour penalty counter is multiplied at each decay. */
    public double behaviourDecay() {
        return behaviourDecay;
    }

    /** Returns a copy with another value for {@link #behaviourDecay()}. */
    public PeerScoring behaviourDecay(double value) {
        return with(copy -> copy.behaviourDecay = value);
    }

    /** Returns the decay interval. */
    public long decayIntervalNs() {
        return decayIntervalNs;
    }

    /** Returns a copy with another value for {@link #decayIntervalNs()}. */
    public PeerScoring decayIntervalNs(long value) {
        return with(copy -> copy.decayIntervalNs = value);
    }

    /** Returns the value below which a decaying counter is set to zero. */
    public double decayToZero() {
        return decayToZero;
    }

    /** Returns a copy with another value for {@link #decayToZero()}. */
    public PeerScoring decayToZero(double value) {
        return with(copy -> copy.decayToZero = value);
    }

    /** Returns the time for which the score of a disconnected peer is retained. */
    public long retainNs() {
        return retainNs;
    }

    /** Returns a copy with another value for {@link #retainNs()}. */
    public PeerScoring retainNs(long value) {
        return with(copy -> copy.retainNs = value);
    }

    /** Returns the score thresholds. */
    public Thresholds thresholds() {
        return thresholds;
    }

    /** Returns a copy with another value for {@link #thresholds()}. */
    public PeerScoring thresholds(Thresholds value) {
        return with(copy -> copy.thresholds = value);
    }

    /**
     * The score thresholds. In addition, any negative score excludes a peer from every mesh. The first three thresholds apply to the
     * score without the IP colocation factor.
     *
     * @param gossip the score below which no gossip is sent to a peer or accepted from it
     * @param publish the score below which our own messages are not sent to a peer
     * @param graylist the score below which all RPCs from a peer are ignored
     * @param peerExchange the minimum score at which a peer's exchange lists are accepted
     * @param opportunisticGraft the median mesh score below which opportunistic grafting starts
     */
    public record Thresholds(
            double gossip, double publish, double graylist, double peerExchange, double opportunisticGraft) {
        static final Thresholds DEFAULT = new Thresholds(-10, -50, -80, 10, 1);

        /** Checks the order of the thresholds. */
        public Thresholds {
            if (gossip > 0 || publish > gossip || graylist > publish || peerExchange < 0 || opportunisticGraft < 0) {
                throw new IllegalArgumentException("invalid score thresholds: they must satisfy graylist <= publish <="
                        + " gossip <= 0, peerExchange >= 0 and opportunisticGraft >= 0, but they are graylist "
                        + graylist
                        + ", publish " + publish + ", gossip " + gossip + ", peerExchange " + peerExchange
                        + ", opportunisticGraft "
                        + opportunisticGraft);
            }
        }
    }
}
