package dev.starling.testbed.web;

import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.scenario.Scenario;
import java.util.Map;
import java.util.Optional;

/** Running a testbed again: from its file, or from another seed. Asked from any thread. */
public interface Runs {
    /** Of a testbed that cannot be started again. */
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

    /** The run that is up so far: how it began, and each control with its time. */
    Optional<String> file();

    /**
     * Ends the run that is up and begins this one; takes effect a moment later.
     *
     * @return why not, if it does not
     */
    Optional<String> replay(String file);

    /**
     * Ends the run that is up and plays a scenario that comes along.
     *
     * @return why not, if it does not
     */
    default Optional<String> play(String scenario) {
        return Optional.of("this testbed cannot be started again from here");
    }

    /**
     * As {@link #play}, a scenario as its file has it.
     *
     * @return why not, if it does not
     */
    default Optional<String> playFile(String text) {
        return Optional.of("this testbed cannot be started again from here");
    }

    /** The scenario that is being played. */
    default Optional<Scenario> scenario() {
        return Optional.empty();
    }

    /** What has to hold in it, and whether it does by now. */
    default Map<String, Verdict> checks() {
        return Map.of();
    }

    /** Whether a scenario that runs by itself has come to its end: its checks stay as they were then. */
    default boolean isOver() {
        return false;
    }

    /** What such a scenario says at present; empty for nothing. */
    default String caption() {
        return "";
    }

    /** The same with another seed, and without what has been asked for since. */
    Optional<String> again(long seed);
}
