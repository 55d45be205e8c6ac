package dev.starling.study.simulate;

import dev.starling.cli.frame.FractionConverter;
import dev.starling.lab.experiment.SearchSimulations;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the files in a search simulation and their distribution among peers. */
final class FileCatalogOptions {
    @Option(names = "--items", paramLabel = "N", description = "Number of distinct files. Default: 10000.")
    private @Nullable Integer items;

    @Option(
            names = "--popularity",
            paramLabel = "A",
            description = "How strongly searches favour popular files, as a Zipf"
                    + " exponent from 0 (not at all) to 5. Default: 0.8.")
    private @Nullable Double popularity;

    @Option(
            names = "--free-riders",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to 1) that share no files. Default: 0.66.")
    private @Nullable Double freeRiders;

    @Option(
            names = "--files",
            paramLabel = "MEAN",
            description = "Mean number of files per sharing peer; a few peers have most of them. Default: 30.")
    private @Nullable Double files;

    FileCatalogOptions() {}

    SearchSimulations.Files files() {
        return new SearchSimulations.Files(items, popularity, freeRiders, files);
    }
}
