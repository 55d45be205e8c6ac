package dev.starling.testbed.web;

import dev.starling.testbed.MainJob;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.scenario.Scenario;
import java.util.Map;
import java.util.Optional;

/** Restarts a testbed from a recording, a scenario or another seed. It is called from any thread. */
public interface Runs {
    /** The implementation for a testbed that cannot be restarted. */
    Runs NONE = new Runs() {
        @Override
        public Optional<String> file() {
            return Optional.empty();
        }

        @Override
        public Optional<String> replay(String file) {
            return Optional.of("this testbed cannot be started again from here");
        }

        @Override
        public Optional<String> again(long seed) {
            return replay("");
        }
    };

    /** Returns the recording of the current run so far: its settings and its timed commands. */
    Optional<String> file();

    /**
     * Ends the current run and replays a recording, asynchronously.
     *
     * @return the reason if the request is refused
     */
    Optional<String> replay(String file);

    /**
     * Ends the current run and plays a bundled scenario.
     *
     * @return the reason if the request is refused
     */
    default Optional<String> play(String scenario) {
        return Optional.of("this testbed cannot be started again from here");
    }

    /**
     * Plays a scenario like {@link #play}, given the text of its file.
     *
     * @return the reason if the request is refused
     */
    default Optional<String> playFile(String text) {
        return Optional.of("this testbed cannot be started again from here");
    }

    /**
     * Restarts the run over another transport and without its commands.
     *
     * @return the reason if the request is refused
     */
    default Optional<String> switchTo(MainJob.Transport transport) {
        return Optional.of("this testbed cannot be started again from here");
    }

    /**
     * Ends the current run, and starts one with the settings of the testbed's first run.
     *
     * @return the reason if the request is refused
     */
    default Optional<String> reset() {
        return Optional.of("this testbed cannot be started again from here");
    }

    /** Returns the scenario being played. */
    default Optional<Scenario> scenario() {
        return Optional.empty();
    }

    /** Returns the current results of the scenario's checks. */
    default Map<String, Verdict> checks() {
        return Map.of();
    }

    /** Returns whether a self-running scenario has ended, which freezes its checks. */
    default boolean isOver() {
        return false;
    }

    /** Returns the current caption of a self-running scenario, or an empty string. */
    default String caption() {
        return "";
    }

    /** Restarts the run with another seed and without its commands. Returns the reason if the request is refused. */
    Optional<String> again(long seed);
}
