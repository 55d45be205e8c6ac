package dev.starling.testbed.lab;

import java.util.List;
import java.util.stream.LongStream;

/**
 * Runs of one experiment, with seeds one after another.
 *
 * @param words by which another process makes the same experiment, since nothing else of it travels; empty where no other is to run it
 */
public record Sweep(List<String> words, Experiment experiment, long firstSeed, int runs) {
    public Sweep {
        words = List.copyOf(words);
    }

    /** The seeds, in order. */
    public long[] seeds() {
        return LongStream.range(firstSeed, firstSeed + runs).toArray();
    }
}
