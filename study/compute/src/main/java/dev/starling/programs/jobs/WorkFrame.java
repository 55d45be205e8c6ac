package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.core.Bytes;
import dev.starling.internal.programs.work.WorkMessage;

/** A frame on the stream that a volunteer opens to a submitter. */
sealed interface WorkFrame {
    /**
     * The submitter's first frame, which describes the job.
     *
     * @param program the SHA-256 hash of the program
     * @param edition the version of the inputs
     */
    record Begin(String name, Bytes program, int units, Limits limits, String edition) implements WorkFrame {}

    /** The volunteer's request for the program. */
    record ProgramRequest() implements WorkFrame {}

    record Program(Bytes bytes) implements WorkFrame {}

    /** A lease with its input. */
    record Lease(int unit, Bytes input) implements WorkFrame {}

    /** A unit's result. */
    record Result(int unit, Outcome outcome) implements WorkFrame {}

    /** A message without payload: Here, Return, Drop or Thanks. */
    record Control(WorkMessage message) implements WorkFrame {}
}
