package dev.starling.lab.experiment;

import java.nio.file.Path;

/** A simulation that measures a fixed set of cases, and reports a row for each case instead of an {@link Outcome} for each run. */
public interface Survey {
    /** Receives the progress and the results. */
    interface Report extends Steps {
        /**
         * Prints a row.
         *
         * @param event its name in JSON
         * @param fields its other keys in JSON, one for each component
         * @param text its text, or an empty string if a later row shows the same result
         */
        void row(String event, Record fields, String text);

        /** Replaces a file that the user has named. */
        void write(Path file, String content);
    }

    /** Measures all cases, and returns whether they meet their targets. */
    boolean run(long firstSeed, int runs, Report report);
}
