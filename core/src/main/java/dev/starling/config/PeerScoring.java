package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.SECOND;

/**
 * The topic-independent peer scoring parameters, P5 to P7 (gossipsub-v1.1.md, "Peer Scoring"). Penalties have negative
 * weights.
 */
public final class PeerScoring extends ImmutableSettings<PeerScoring> {
    /** The values that js-libp2p uses. */
    public static final PeerScoring DEFAULT = new PeerScoring();

    private double topicsMax = 10;
    private double ofApplication = 1;
    private double ofAddress = -5;
    private int peersOfAddress = 10;
    private double ofBehaviour = -10;
    private double behaviourThreshold = 0;
    private double fading = 0.2;
    private long decayNs = SECOND;
    private double zero = 0.1;
    private long retainNs = 3600 * SECOND;
    private Thresholds thresholds = Thresholds.DEFAULT;

    private PeerScoring() {}

    @Override
    protected void validate() {
        if (ofAddress > 0 || ofBehaviour > 0 || ofApplication < 0 || fading <= 0 || fading >= 1 || decayNs < 1) {
            throw new IllegalArgumentException(
                    "invalid peer scoring parameters: they must satisfy ofAddress <= 0, ofBehaviour <= 0,"
                            + " ofApplication >= 0, 0 < fading < 1 and decayNs > 0, but they are ofAddress " + ofAddress
                            + ", ofBehaviour " + ofBehaviour + ", ofApplication " + ofApplication + ", fading " + fading
                            + ", decayNs " + decayNs);
        }
    }

    /** Returns the cap on the sum of the topic scores. */
    public double topicsMax() {
        return topicsMax;
    }

    /** Returns a copy with another value for {@link #topicsMax()}. */
    public PeerScoring topicsMax(double value) {
        return with(copy -> copy.topicsMax = value);
    }

    /** Returns the weight of the application-specific score (P5). */
    public double ofApplication() {
        return ofApplication;
    }

    /** Returns a copy with another value for {@link #ofApplication()}. */
    public PeerScoring ofApplication(double value) {
        return with(copy -> copy.ofApplication = value);
    }

    /** Returns the weight of the IP colocation factor, the square of the number of excess peers on one address (P6). */
    public double ofAddress() {
        return ofAddress;
    }

    /** Returns a copy with another value for {@link #ofAddress()}. */
    public PeerScoring ofAddress(double value) {
        return with(copy -> copy.ofAddress = value);
    }

    /** Returns the number of peers on one address that carries no penalty; private addresses are exempt. */
    public int peersOfAddress() {
        return peersOfAddress;
    }

    /** Returns a copy with the given IP colocation threshold. */
    public PeerScoring peersOfAddress(int value) {
        return with(copy -> copy.peersOfAddress = value);
    }

    /** Returns the weight of the square of the behaviour penalty counter (P7). */
    public double ofBehaviour() {
        return ofBehaviour;
    }

    /** Returns a copy with another value for {@link #ofBehaviour()}. */
    public PeerScoring ofBehaviour(double value) {
        return with(copy -> copy.ofBehaviour = value);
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
    public double fading() {
        return fading;
    }

    /** Returns a copy with another value for {@link #fading()}. */
    public PeerScoring fading(double value) {
        return with(copy -> copy.fading = value);
    }

    /** Returns the decay interval. */
    public long decayNs() {
        return decayNs;
    }

    /** Returns a copy with another value for {@link #decayNs()}. */
    public PeerScoring decayNs(long value) {
        return with(copy -> copy.decayNs = value);
    }

    /** Returns the value below which a decaying counter is set to zero. */
    public double zero() {
        return zero;
    }

    /** Returns a copy with another value for {@link #zero()}. */
    public PeerScoring zero(double value) {
        return with(copy -> copy.zero = value);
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
