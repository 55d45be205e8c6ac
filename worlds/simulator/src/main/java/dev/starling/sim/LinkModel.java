package dev.starling.sim;

import dev.starling.config.ImmutableSettings;
import java.time.Duration;

/**
 * The latency, loss and bandwidth of simulated network paths. Start from {@link #DEFAULT} or {@link #WILD} and pass the
 * result to {@link SimulatedWorld#links(LinkModel)}. Instances are immutable and thread-safe.
 */
public final class LinkModel extends ImmutableSettings<LinkModel> {
    /**
     * A Gilbert-Elliott model of bursty loss. A site's link alternates between a good and a bad state, both with
     * exponentially distributed durations. Instances are immutable and thread-safe.
     *
     * @param good the mean duration of the good state, or zero to disable bursts
     * @param bad the mean duration of the bad state
     * @param lossWhenBad the fraction of packets lost in the bad state, from 0 to 1
     */
    public record Burst(Duration good, Duration bad, double lossWhenBad) {
        /** The model without bursts. */
        public static final Burst NONE = new Burst(Duration.ZERO, Duration.ZERO, 0);
    }

    /** A one-way latency of 20 to 120 ms, with no loss and unlimited bandwidth. */
    public static final LinkModel DEFAULT = new LinkModel();

    /**
     * Typical paths between home networks: a log-normal round-trip time of 10 to 300 ms, 4 ms of jitter, 1.5 % loss and
     * the Ethernet MTU.
     */
    public static final LinkModel WILD = DEFAULT.latency(
                    new Latency.LogNormal(Duration.ofMillis(35), 0.6, Duration.ofMillis(5), Duration.ofMillis(150)))
            .jitter(Duration.ofMillis(4))
            .loss(0.015)
            .mtu(1472);

    private Latency latency = new Latency.Uniform(Duration.ofMillis(20), Duration.ofMillis(120));
    private Duration jitter = Duration.ZERO;
    private double loss = 0;
    private Burst burst = Burst.NONE;
    private double duplication = 0;
    private long bitsPerSecond = 0;
    private long downBitsPerSecond = 0;
    private int queueBytes = 262_144;
    private int mtuBytes = 65_507;

    private LinkModel() {}

    /**
     * Throws an {@link IllegalArgumentException} if a fraction is not between 0 and 1, the MTU is not positive, or
     * another value is negative.
     */
    @Override
    protected void validate() {
        requireFraction("loss", loss);
        requireFraction("duplication", duplication);
        requireFraction("loss when bad", burst.lossWhenBad());
        if (bitsPerSecond < 0 || downBitsPerSecond < 0 || queueBytes < 0 || mtuBytes < 1 || jitter.isNegative()) {
            throw new IllegalArgumentException(
                    "bandwidth, queue and jitter must not be negative, and the MTU must be positive: " + this);
        }
    }

    /** Returns the one-way latency, drawn once for each pair of sites and equal in both directions. */
    public Latency latency() {
        return latency;
    }

    /** Returns a copy with another distribution of the one-way latency. */
    public LinkModel latency(Latency value) {
        return with(copy -> copy.latency = value);
    }

    /**
     * Returns the maximum extra delay of a datagram, drawn uniformly; it reorders datagrams that are sent close
     * together.
     */
    public Duration jitter() {
        return jitter;
    }

    /** Returns a copy with another maximum jitter. */
    public LinkModel jitter(Duration value) {
        return with(copy -> copy.jitter = value);
    }

    /** Returns the fraction of datagrams that are lost independently, from 0 to 1. */
    public double loss() {
        return loss;
    }

    /** Returns a copy with another fraction of independent loss, from 0 to 1. */
    public LinkModel loss(double value) {
        return with(copy -> copy.loss = value);
    }

    /** Returns the additional bursty loss. */
    public Burst burst() {
        return burst;
    }

    /** Returns a copy with another model of bursty loss. */
    public LinkModel burst(Burst value) {
        return with(copy -> copy.burst = value);
    }

    /** Returns the fraction of datagrams that arrive twice, from 0 to 1. */
    public double duplication() {
        return duplication;
    }

    /** Returns a copy with another fraction of duplicated datagrams, from 0 to 1. */
    public LinkModel duplication(double value) {
        return with(copy -> copy.duplication = value);
    }

    /** Returns the bandwidth of each site's uplink, or 0 for unlimited. */
    public long bitsPerSecond() {
        return bitsPerSecond;
    }

    /** Returns the bandwidth of each site's downlink, or 0 for unlimited. */
    public long downBitsPerSecond() {
        return downBitsPerSecond;
    }

    /** Returns a copy with another downlink bandwidth in bits per second, or 0 for unlimited. */
    public LinkModel downlink(long bits) {
        return with(copy -> copy.downBitsPerSecond = bits);
    }

    /** Returns the size of the drop-tail queue in front of each limited link. */
    public int queueBytes() {
        return queueBytes;
    }

    /** Returns the largest datagram payload that is delivered. */
    public int mtuBytes() {
        return mtuBytes;
    }

    /** Returns a copy with another maximum datagram payload, in bytes. */
    public LinkModel mtu(int value) {
        return with(copy -> copy.mtuBytes = value);
    }

    private static void requireFraction(String name, double value) {
        if (!(value >= 0 && value <= 1)) {
            throw new IllegalArgumentException(name + " must be between 0 and 1, not " + value);
        }
    }

    /**
     * Returns a copy with another uplink bandwidth and queue size.
     *
     * @param bits the bandwidth in bits per second, or 0 for unlimited
     * @param queue the queue size in bytes
     */
    public LinkModel bandwidth(long bits, int queue) {
        return with(copy -> {
            copy.bitsPerSecond = bits;
            copy.queueBytes = queue;
        });
    }
}
