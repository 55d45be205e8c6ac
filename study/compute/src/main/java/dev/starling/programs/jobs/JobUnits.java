package dev.starling.programs.jobs;

import java.io.IOException;

/**
 * The inputs of a job, numbered from 0, and the destination of its results. The job calls it on its own threads:
 * {@link #input} concurrently, and the callbacks one at a time. An IOException from a callback suspends the job.
 */
public interface JobUnits {
    /** Returns the number of units. */
    int count();

    /**
     * Returns a version of the inputs, of up to 100 characters. It must change when a unit's input changes, so that
     * volunteers discard results from before a restart.
     */
    String version();

    /** Returns a unit's input, which the program reads from standard input. It may block. */
    byte[] input(int unit) throws IOException;

    /** Stores a unit's accepted result. It may be called again for the same unit after {@link #reopened}. */
    void settled(SettledUnit unit) throws IOException;

    /** Withdraws a unit's result, because it rested on a worker that is now banned. */
    void reopened(int unit) throws IOException;

    /** Reports that a unit has no result and is not tried again. */
    void abandoned(int unit, String reason) throws IOException;

    /**
     * Reports that a worker has leased a unit or returned an unconfirmed result.
     *
     * @param note a token without spaces for {@link Job#restoreUnsettled} after a restart; it is obsolete once the unit
     *     is settled or its input changes
     */
    default void unsettled(int unit, String note) throws IOException {}

    /** Reports a worker's first offer to compute. */
    default void joined(String worker) throws IOException {}

    /** Reports the ban of a worker that gave a wrong result. Its results no longer count, even after a restart. */
    default void banned(String worker) throws IOException {}
}
