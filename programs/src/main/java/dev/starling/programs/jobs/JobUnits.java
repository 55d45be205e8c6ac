package dev.starling.programs.jobs;

import java.io.IOException;

/** What is to be computed, by number from 0 on, and where results go. Called on threads of the job's own. */
public interface JobUnits {
    int count();

    /**
     * Changes when a number stands for another input: by it those who help know whether what they have from before a restart is still wanted. Up to 100
     * characters.
     */
    String edition();

    byte[] input(int unit) throws IOException;

    /** A unit has come to this, as far as is known; one at a time. It may come again, after {@link #reopened}. */
    void settled(SettledUnit unit) throws IOException;

    /** What was said of a unit rested on the word of somebody who was wrong. */
    void reopened(int unit) throws IOException;

    /** Nobody has a result, and no more is tried. */
    void givenUp(int unit, String reason) throws IOException;

    /**
     * A worker has taken a unit, or has given an answer that is not yet confirmed.
     *
     * @param note one word, for {@link Job#recallUnsettled} after a restart; of no use once the unit is settled or has another input
     */
    default void unsettled(int unit, String note) throws IOException {}

    /** This worker has offered to compute, for the first time. */
    default void helps(String worker) throws IOException {}

    /** This worker was wrong; its results count no more, now or after a restart. */
    default void caught(String worker) throws IOException {}
}
