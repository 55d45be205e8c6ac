package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.internal.programs.work.WorkMessage;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A job from the viewpoint of the machine that computes its units. */
interface JobSource {
    byte[] program();

    Limits limits();

    /** Returns a unit's input. It may block. */
    byte[] input(int unit) throws IOException;

    /**
     * Reports that a unit is no longer held here.
     *
     * @param taken whether its result was accepted
     */
    default void over(int unit, boolean taken) {}

    /** Reports that a unit has failed on this machine. */
    default void failed(int unit, String why) {}

    /** Reports that the program passed validation but cannot be compiled. */
    default void refused(String why) {}

    /** Tests whether the submitter is connected. */
    boolean isConnected();

    /**
     * Sends a message to the submitter without blocking.
     *
     * @param outcome the outcome of a result message, otherwise null
     */
    void send(WorkMessage message, @Nullable Outcome outcome);
}
