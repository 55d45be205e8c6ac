package dev.starling.lab.crowd;

import dev.starling.internal.simulator.random.RandomStreams;
import java.util.random.RandomGenerator;

/** One SplitMix64 random stream for each peer, in eight bytes each. One peer's stream is selected at a time. */
final class PeerRandoms implements RandomGenerator {
    private final long[] states;
    private int peer;

    PeerRandoms(RunSeeds seeds, int peers) {
        states = new long[peers];
        for (int i = 0; i < peers; i++) {
            states[i] = seeds.protocol(i);
        }
    }

    /** Selects a peer's stream and returns this generator. */
    RandomGenerator select(int toPeer) {
        peer = toPeer;
        return this;
    }

    @Override
    public long nextLong() {
        long state = states[peer];
        states[peer] = state + 0x9e3779b97f4a7c15L;
        return RandomStreams.mix(state);
    }
}
