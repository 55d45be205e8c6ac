package dev.starling.study.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Progress;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Sweep;
import java.util.List;

/** The runs of a command and their report, independent of whether this machine, a cluster or pods execute them. */
interface DistributableRuns {
    /** Returns all runs. Other machines can rebuild the experiments from their arguments. */
    List<Sweep> sweeps();

    /**
     * Executes the runs and prints the results.
     *
     * @return false if a run had an incorrect outcome
     */
    boolean runAndReport(Console console, Progress progress, Crew crew);
}
