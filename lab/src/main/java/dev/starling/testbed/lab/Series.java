package dev.starling.testbed.lab;

import java.util.List;
import java.util.function.Consumer;

/** Runs an experiment for seeds one after another, several at once where there are threads. */
public final class Series {
    private Series() {}

    /**
     * Runs it.
     *
     * @param threads how many run at once, from 1 on; the outcomes do not depend on it
     * @param each told every outcome in the order of the seeds, as soon as all before it are there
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
