package dev.starling.config;

import static dev.starling.internal.core.util.Nanos.SECOND;

/** The scoring parameters of one topic, P1 to P4 (gossipsub-v1.1.md, "Topic Parameters"). */
public final class TopicScoring extends ImmutableSettings<TopicScoring> {
    /**
     * Parameters that suit any topic. First deliveries raise a peer's score, and three invalid messages get it
     * graylisted.
     */
    public static final TopicScoring DEFAULT = new TopicScoring();

    private double weight = 1;
    private double ofTime = 0.001;
    private long quantumNs = SECOND;
    private double timeMax = 600;
    private double ofFirst = 0.5;
    private double firstMax = 10;
    private double firstDecay = 0.95;
    private Deliveries mesh = Deliveries.NONE;
    private double ofInvalid = -10;
    private double invalidDecay = 0.99;

    private TopicScoring() {}

    @Override
    protected void validate() {
        if (weight < 0 || ofTime < 0 || quantumNs < 1 || ofFirst < 0 || ofInvalid > 0) {
            throw new IllegalArgumentException(
                    "invalid topic scoring parameters: weight, ofTime and ofFirst must not be negative,"
                            + " ofInvalid must not be positive, and quantumNs must be positive, but they are weight "
                            + weight + ", ofTime " + ofTime + ", ofFirst " + ofFirst + ", ofInvalid " + ofInvalid
                            + ", quantumNs " + quantumNs);
        }
    }

    /** Returns the weight of the topic as a whole. */
    public double weight() {
        return weight;
    }

    /** Returns a copy with another value for {@link #weight()}. */
    public TopicScoring weight(double value) {
        return with(copy -> copy.weight = value);
    }

    /** Returns the weight (P1) of each {@code quantumNs} spent in the mesh, for up to {@code timeMax} quanta. */
    public double ofTime() {
        return ofTime;
    }

    /** Returns a copy with another value for {@link #ofTime()}. */
    public TopicScoring ofTime(double value) {
        return with(copy -> copy.ofTime = value);
    }

    /** Returns the unit of the time in the mesh. */
    public long quantumNs() {
        return quantumNs;
    }

    /** Returns a copy with another value for {@link #quantumNs()}. */
    public TopicScoring quantumNs(long value) {
        return with(copy -> copy.quantumNs = value);
    }

    /** Returns the cap on the time in the mesh, in quanta. */
    public double timeMax() {
        return timeMax;
    }

    /** Returns a copy with another value for {@link #timeMax()}. */
    public TopicScoring timeMax(double value) {
        return with(copy -> copy.timeMax = value);
    }

    /** Returns the weight (P2) of each message that the peer delivered first. */
    public double ofFirst() {
        return ofFirst;
    }

    /** Returns a copy with another value for {@link #ofFirst()}. */
    public TopicScoring ofFirst(double value) {
        return with(copy -> copy.ofFirst = value);
    }

    /** Returns the cap on the counter of first deliveries. */
    public double firstMax() {
        return firstMax;
    }

    /** Returns a copy with another value for {@link #firstMax()}. */
    public TopicScoring firstMax(double value) {
        return with(copy -> copy.firstMax = value);
    }

    /** Returns the decay factor of that counter. */
    public double firstDecay() {
        return firstDecay;
    }

    /** Returns a copy with another value for {@link #firstDecay()}. */
    public TopicScoring firstDecay(double value) {
        return with(copy -> copy.firstDecay = value);
    }

    /**
     * Returns the parameters of P3, which is off by default because it requires knowledge of the topic's message rate.
     */
    public Deliveries mesh() {
        return mesh;
    }

    /** Returns a copy that requires a minimum delivery rate from mesh peers. */
    public TopicScoring mesh(Deliveries value) {
        return with(copy -> copy.mesh = value);
    }

    /** Returns the weight (P4) of the square of the number of invalid messages. */
    public double ofInvalid() {
        return ofInvalid;
    }

    /** Returns a copy with another value for {@link #ofInvalid()}. */
    public TopicScoring ofInvalid(double value) {
        return with(copy -> copy.ofInvalid = value);
    }

    /** Returns the decay factor of the counter of invalid messages. */
    public double invalidDecay() {
        return invalidDecay;
    }

    /** Returns a copy with another value for {@link #invalidDecay()}. */
    public TopicScoring invalidDecay(double value) {
        return with(copy -> copy.invalidDecay = value);
    }

    /** The parameters of P3, the penalty for a mesh peer that delivers too few messages. */
    public static final class Deliveries extends ImmutableSettings<Deliveries> {
        /** Disables the penalty. */
        public static final Deliveries NONE = new Deliveries();

        private double weight = 0;
        private double wanted = 0;
        private double max = 1;
        private double fading = 0.5;
        private long afterNs = SECOND;
        private long windowNs = 0;
        private double ofPast = 0;
        private double pastDecay = 0.5;

        private Deliveries() {}

        @Override
        protected void validate() {
            if (weight > 0 || ofPast > 0 || wanted < 0 || max < wanted) {
                throw new IllegalArgumentException("invalid mesh delivery parameters: they must satisfy weight <= 0,"
                        + " ofPast <= 0 and 0 <= wanted <= max, but they are weight " + weight + ", ofPast " + ofPast
                        + ", wanted " + wanted + ", max " + max);
            }
        }

        /** Returns the weight of the square of the deficit. */
        public double weight() {
            return weight;
        }

        /** Returns a copy with another value for {@link #weight()}. */
        public Deliveries weight(double value) {
            return with(copy -> copy.weight = value);
        }

        /** Returns the threshold that the decaying delivery counter must reach. */
        public double wanted() {
            return wanted;
        }

        /** Returns the cap on the delivery counter. */
        public double max() {
            return max;
        }

        /** Returns a copy with other values for {@link #wanted()} and {@link #max()}. */
        public Deliveries counter(double wanted, double max) {
            return with(copy -> {
                copy.wanted = wanted;
                copy.max = max;
            });
        }

        /** Returns the decay factor of the delivery counter. */
        public double fading() {
            return fading;
        }

        /** Returns a copy with another value for {@link #fading()}. */
        public Deliveries fading(double value) {
            return with(copy -> copy.fading = value);
        }

        /** Returns the time in the mesh after which the penalty applies. */
        public long afterNs() {
            return afterNs;
        }

        /** Returns a copy with another value for {@link #afterNs()}. */
        public Deliveries afterNs(long value) {
            return with(copy -> copy.afterNs = value);
        }

        /** Returns the period after a message's first delivery in which a duplicate also counts as a delivery. */
        public long windowNs() {
            return windowNs;
        }

        /** Returns a copy with another value for {@link #windowNs()}. */
        public Deliveries windowNs(long value) {
            return with(copy -> copy.windowNs = value);
        }

        /** Returns the weight (P3b) of the deficit that the peer had when it left the mesh. */
        public double ofPast() {
            return ofPast;
        }

        /** Returns a copy with another value for {@link #ofPast()}. */
        public Deliveries ofPast(double value) {
            return with(copy -> copy.ofPast = value);
        }

        /** Returns the decay factor of P3b. */
        public double pastDecay() {
            return pastDecay;
        }

        /** Returns a copy with another value for {@link #pastDecay()}. */
        public Deliveries pastDecay(double value) {
            return with(copy -> copy.pastDecay = value);
        }
    }
}
