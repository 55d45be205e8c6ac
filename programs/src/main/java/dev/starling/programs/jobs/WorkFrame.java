package dev.starling.programs.jobs;

import dev.starling.compute.Limits;
import dev.starling.compute.Outcome;
import dev.starling.core.Bytes;
import dev.starling.work.WorkMessage;

/** What is said on a stream between a volunteer, who opens it, and a submitter. */
sealed interface WorkFrame {
    /**
     * From the submitter, first of all.
     *
     * @param program its SHA-256
     * @param edition of the inputs
     */
    record Begin(String name, Bytes program, int units, Limits limits, String edition) implements WorkFrame {}

    /** From the volunteer: the program, please. */
    record Want() implements WorkFrame {}

    record Program(Bytes bytes) implements WorkFrame {}

    /** A lease with its input. */
    record Lend(int unit, Bytes input) implements WorkFrame {}

    /** A result as it is. */
    record Came(int unit, Outcome outcome) implements WorkFrame {}

    /** All that needs nothing beside it: here, return, drop, thanks. */
    record Said(WorkMessage message) implements WorkFrame {}
}
