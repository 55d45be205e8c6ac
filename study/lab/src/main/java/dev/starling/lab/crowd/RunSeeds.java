package dev.starling.lab.crowd;

import static dev.starling.internal.simulator.random.RandomStreams.mix;

import java.util.SplittableRandom;

/** The independent random streams of one run. An extra draw in one stream does not affect the others. */
public final class RunSeeds {
    private final long seed;

    /** Creates the streams for a seed. */
    public RunSeeds(long seed) {
        this.seed = seed;
    }

    /** Returns the stream for the topology. */
    public SplittableRandom topology() {
        return stream(1);
    }

    /** Returns the stream for choosing dead peers and starting points. */
    public SplittableRandom roles() {
        return stream(2);
    }

    /** Returns the stream for message loss. */
    SplittableRandom loss() {
        return stream(3);
    }

    /** Returns the stream for message latency. */
    SplittableRandom latency() {
        return stream(4);
    }

    /** Returns the initial state of one peer's stream. */
    long protocol(int peer) {
        return mix(mix(seed + 5) ^ mix(peer));
    }

    private SplittableRandom stream(int purpose) {
        return new SplittableRandom(mix(mix(seed) + purpose));
    }
}
