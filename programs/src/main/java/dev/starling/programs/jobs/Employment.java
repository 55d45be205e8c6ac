package dev.starling.programs.jobs;

import dev.starling.encoding.PeerId;

/**
 * A job that one computes for, or has computed for.
 *
 * @param name as its submitter says
 * @param here whether the submitter is connected
 * @param done results that it has taken
 * @param credit the steps that it has accepted
 * @param refused why one does not compute for it; empty where one does
 */
public record Employment(PeerId submitter, String name, boolean here, long done, long credit, String refused) {}
