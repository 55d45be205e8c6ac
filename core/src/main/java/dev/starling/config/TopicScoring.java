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
    private double timeInMeshWeight = 0.001;
    private long timeInMeshQuantumNs = SECOND;
    private double timeInMeshCap = 600;
    private double firstDeliveryWeight = 0.5;
    private double firstDeliveryCap = 10;
    private double firstDeliveryDecay = 0.95;
    private Deliveries meshDeliveries = Deliveries.NONE;
    private double invalidWeight = -10;
    private double invalidDecay = 0.99;

    private TopicScoring() {}

    @Override
    protected void validate() {
        if (weight < 0
                || timeInMeshWeight < 0
                || timeInMeshQuantumNs < 1
                || firstDeliveryWeight < 0
                || invalidWeight > 0) {
            throw new IllegalArgumentException(
                    "invalid topic scoring parameters: weight, timeInMeshWeight and firstDeliveryWeight must not be negative,"
                            + " invalidWeight must not be positive, and timeInMeshQuantumNs must be positive, but they are weight "
                            + weight + ", timeInMeshWeight " + timeInMeshWeight + ", firstDeliveryWeight "
                            + firstDeliveryWeight + ", invalidWeight " + invalidWeight
                            + ", timeInMeshQuantumNs " + timeInMeshQuantumNs);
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

    /** Returns the weight (P1) of each {@code timeInMeshQuantumNs} spent in the mesh, for up to {@code timeInMeshCap} quanta. */
    public double timeInMeshWeight() {
        return timeInMeshWeight;
    }

    /** Returns a copy with another value for {@link #timeInMeshWeight()}. */
    public TopicScoring timeInMeshWeight(double value) {
        return with(copy -> copy.timeInMeshWeight = value);
    }

    /** Returns the unit of the time in the mesh. */
    public long timeInMeshQuantumNs() {
        return timeInMeshQuantumNs;
    }

    /** Returns a copy with another value for {@link #timeInMeshQuantumNs()}. */
    public TopicScoring timeInMeshQuantumNs(long value) {
        return with(copy -> copy.timeInMeshQuantumNs = value);
    }

    /** Returns the cap on the time in the mesh, in quanta. */
    public double timeInMeshCap() {
        return timeInMeshCap;
    }

    /** Returns a copy with another value for {@link #timeInMeshCap()}. */
    public TopicScoring timeInMeshCap(double value) {
        return with(copy -> copy.timeInMeshCap = value);
    }

    /** Returns the weight (P2) of each message that the peer delivered first. */
    public double firstDeliveryWeight() {
        return firstDeliveryWeight;
    }

    /** Returns a copy with another value for {@link #firstDeliveryWeight()}. */
    public TopicScoring firstDeliveryWeight(double value) {
        return with(copy -> copy.firstDeliveryWeight = value);
    }

    /** Returns the cap on the counter of first deliveries. */
    public double firstDeliveryCap() {
        return firstDeliveryCap;
    }

    /** Returns a copy with another value for {@link #firstDeliveryCap()}. */
    public TopicScoring firstDeliveryCap(double value) {
        return with(copy -> copy.firstDeliveryCap = value);
    }

    /** Returns the decay factor of that counter. */
    public double firstDeliveryDecay() {
        return firstDeliveryDecay;
    }

    /** Returns a copy with another value for {@link #firstDeliveryDecay()}. */
    public TopicScoring firstDeliveryDecay(double value) {
        return with(copy -> copy.firstDeliveryDecay = value);
    }

    /**
     * Returns the parameters of P3, which is off by default because it requires knowledge of the topic's message rate.
     */
    public Deliveries meshDeliveries() {
        return meshDeliveries;
    }

    /** Returns a copy that requires a minimum delivery rate from mesh peers. */
    public TopicScoring meshDeliveries(Deliveries value) {
        return with(copy -> copy.meshDeliveries = value);
    }

    /** Returns the weight (P4) of the square of the number of invalid messages. */
    public double invalidWeight() {
        return invalidWeight;
    }

    /** Returns a copy with another value for {@link #invalidWeight()}. */
    public TopicScoring invalidWeight(double value) {
        return with(copy -> copy.invalidWeight = value);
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
        private double threshold = 0;
        private double cap = 1;
        private double decay = 0.5;
        private long activationNs = SECOND;
        private long windowNs = 0;
        private double failureWeight = 0;
        private double failureDecay = 0.5;

        private Deliveries() {}

        @Override
        protected void validate() {
            if (weight > 0 || failureWeight > 0 || threshold < 0 || cap < threshold) {
                throw new IllegalArgumentException("invalid mesh delivery parameters: they must satisfy weight <= 0,"
                        + " failureWeight <= 0 and 0 <= threshold <= cap, but they are weight " + weight
                        + ", failureWeight " + failureWeight
                        + ", threshold " + threshold + ", cap " + cap);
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
        public double threshold() {
            return threshold;
        }

        /** Returns the cap on the delivery counter. */
        public double cap() {
            return cap;
        }

        /** Returns a copy with other values for {@link #threshold()} and {@link #cap()}. */
        public Deliveries counter(double threshold, double cap) {
            return with(copy -> {
                copy.threshold = threshold;
                copy.cap = cap;
            });
        }

        /** Returns the decay factor of the delivery counter. */
        public double decay() {
            return decay;
        }

        /** Returns a copy with another value for {@link #decay()}. */
        public Deliveries decay(double value) {
            return with(copy -> copy.decay = value);
        }

        /** Returns the time in the mesh after which the penalty applies. */
        public long activationNs() {
            return activationNs;
        }

        /** Returns a copy with another value for {@link #activationNs()}. */
        public Deliveries activationNs(long value) {
            return with(copy -> copy.activationNs = value);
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
        public double failureWeight() {
            return failureWeight;
        }

        /** Returns a copy with another value for {@link #failureWeight()}. */
        public Deliveries failureWeight(double value) {
            return with(copy -> copy.failureWeight = value);
        }

        /** Returns the decay factor of P3b. */
        public double failureDecay() {
            return failureDecay;
        }

        /** Returns a copy with another value for {@link #failureDecay()}. */
        public Deliveries failureDecay(double value) {
            return with(copy -> copy.failureDecay = value);
        }
    }
}
