package dev.starling.testbed.run;

import dev.starling.peer.World;
import dev.starling.testbed.JobTraces;
import dev.starling.testbed.Progress;
import dev.starling.testbed.observe.ObservationLog;
import java.util.List;
import java.util.Map;

/** The peers of one run. The thread that drives the run calls all methods except {@link #execute}. */
public interface Network extends AutoCloseable {
    /**
     * What a network gets from its run.
     *
     * @param log receives the events among the peers
     * @param progress receives the progress of long operations; like {@code checking}, it throws if they must end
     * @param checking is to be called often by an operation that waits without progress
     */
    record Context(
            World world,
            Scenario scenario,
            ObservationLog log,
            JobTraces traces,
            Progress progress,
            Runnable checking) {}

    /**
     * The results of a run so far.
     *
     * @param fields the values of {@code text}, for JSON output
     * @param problems the reasons why the default test has failed, or an empty list
     */
    record Status(String text, Record fields, List<String> problems) {}

    /** Starts the peers. The result is not ok if some were not ready and linked in time, but the run can continue. */
    Answer start();

    /** Returns the commands of the default test, once the peers have started. */
    default List<String> defaultTest() {
        return List.of();
    }

    /**
     * Executes a normalized command in a task of the world, which may block.
     *
     * @throws IllegalArgumentException if the command is impossible in the present state
     */
    Answer execute(String line);

    /** Repairs what has broken by accident. It is called often while there is no command and no script. */
    default void maintain() {}

    /**
     * Updates what the page shows. It is called often while there is a page.
     *
     * @param urgent whether to do so even if the last update was recent
     */
    default void refresh(Pace.State pace, boolean urgent) {}

    Status status();

    /** Returns the figures for the summary of a scenario or a replay. */
    default Map<String, Object> totals() {
        return Map.of();
    }

    /** Evaluates the scenario's checks as if the run ended now. */
    default Map<String, Verdict> verdicts() {
        return Map.of();
    }

    @Override
    void close();
}
