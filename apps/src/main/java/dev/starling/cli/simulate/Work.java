package dev.starling.cli.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Progress;
import dev.starling.testbed.lab.Crew;
import dev.starling.testbed.lab.Sweep;
import java.util.List;

/** What a command has to run and to tell, whoever does the runs: this machine, a cluster, or pods whose outcomes are gathered. */
interface Work {
    /** All its runs. Others can make their experiments from the words. */
    List<Sweep> sweeps();

    /**
     * Has them done and tells of them.
     *
     * @return false where a run did not go as it has to
     */
    boolean tell(Console console, Progress progress, Crew crew);
}
