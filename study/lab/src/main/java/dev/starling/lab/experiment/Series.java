package dev.starling.lab.experiment;

import java.util.List;
import java.util.function.Consumer;

/** Runs an experiment for consecutive seeds, optionally in parallel. */
public final class Series {
    private Series() {}

    /**
     * Runs the experiment for {@code runs} seeds.
     *
     * @param threads the number of concurrent runs, at least 1, which does not affect the outcomes
     * @param each receives every outcome in the order of the seeds, as soon as all earlier ones are available
     */
    public static void run(Experiment experiment, long firstSeed, int runs, int threads, Consumer<Outcome> each) {
        if (threads <= 1 || runs == 1) {
            for (int i = 0; i < runs; i++) {
                each.accept(experiment.run(firstSeed + i));
            }
            return;
        }
        try (Crew crew = new Crew(Math.min(threads, runs))) {
            crew.ask(new Sweep(List.of(), experiment, firstSeed, runs)).each(each);
        }
    }
}
