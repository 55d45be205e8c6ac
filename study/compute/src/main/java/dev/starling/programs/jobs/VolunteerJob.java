package dev.starling.programs.jobs;

import dev.starling.encoding.PeerId;

/**
 * A volunteer's view of a job that it computes or has computed. Immutable.
 *
 * @param submitter the peer that submitted the job
 * @param name the name that the submitter gave it
 * @param connected whether the submitter is connected
 * @param done the number of results that the submitter has taken
 * @param credit the fuel of the accepted results
 * @param refused the reason why the volunteer declines the job, or the empty string
 */
public record VolunteerJob(PeerId submitter, String name, boolean connected, long done, long credit, String refused) {}
