package dev.starling.lab.experiment;

import java.util.List;
import java.util.stream.LongStream;

/**
 * The runs of one experiment for consecutive seeds.
 *
 * @param words the arguments from which another process recreates the experiment, which is not itself transmitted;
 *     empty if it runs only locally
 */
public record Sweep(List<String> words, Experiment experiment, long firstSeed, int runs) {
    public Sweep {
        words = List.copyOf(words);
    }

    /** Returns the seeds in order. */
    public long[] seeds() {
        return LongStream.range(firstSeed, firstSeed + runs).toArray();
    }
}
