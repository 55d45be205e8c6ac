package dev.starling.lab.simulations;

import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.search.SharedFiles;
import java.util.SplittableRandom;

/** The parameters of the files that the peers of a search experiment share. */
final class FileCatalog {
    private final int items;
    private final double popularity;
    private final double freeRiders;
    private final double files;
    private final double skew;

    /** With the defaults, two thirds of the peers share nothing, and one per cent of the others hold 37 % of the files. */
    FileCatalog(Parameters parameters) {
        items = parameters.integer("--items", 10_000).atLeast(1).help("Number of distinct files.");
        popularity = parameters
                .number("--popularity", 0.8)
                .between(0, 5)
                .help("How strongly searches favour popular files, as a Zipf exponent.");
        freeRiders = parameters.share("--free-riders", 0.66).help("Fraction of the peers that share no files.");
        files = parameters
                .number("--files", 30)
                .atLeast(1)
                .atMost("--items", items)
                .help("Mean number of files per sharing peer.");
        skew = parameters
                .number("--skew", 0.78)
                .between(0, 5)
                .help("How strongly the files concentrate on a few peers, as a Zipf exponent.");
    }

    SharedFiles draw(SplittableRandom random, int peers) {
        return new SharedFiles(random, peers, items, popularity, freeRiders, files, skew);
    }
}
