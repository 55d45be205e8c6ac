package dev.starling.study.simulate;

import dev.starling.cli.frame.Shell;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Laboratory;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Builds and caches experiments from the arguments that describe them, so that another machine can run them. */
final class ExperimentCache {
    private static final int CACHE_SIZE = 256;

    private final Shell shell;
    private final Map<List<String>, Experiment> made = new ConcurrentHashMap<>();

    ExperimentCache(Shell shell) {
        this.shell = shell;
    }

    /**
     * Returns the experiment.
     *
     * @throws IllegalArgumentException if the arguments describe no experiment
     */
    Experiment of(List<String> words) {
        if (made.size() > CACHE_SIZE) {
            made.clear();
        }
        return made.computeIfAbsent(words, this::make);
    }

    private Experiment make(List<String> words) {
        return words.getFirst().equals(SimulateCommand.NAME)
                ? SimulateCommand.parseSimulation(shell, words.subList(1, words.size()))
                        .experiment()
                : Laboratory.experiment(words);
    }
}
