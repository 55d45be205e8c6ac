/**
 * Distributed computing: volunteers run a WebAssembly program on a submitter's inputs, and the submitter compares their results.
 *
 * <p>A submitter starts a {@link dev.starling.programs.jobs.Job} through {@link dev.starling.programs.jobs.Jobs}, and implements {@link
 * dev.starling.programs.jobs.JobUnits} to supply the inputs and store the results. A {@link dev.starling.programs.jobs.Volunteer}
 * computes for the submitters that its peer finds:
 *
 * <pre>{@code
 * JobAccess access = JobAccess.withSecret(System.getenv("STARLING_SECRET"));
 * try (Volunteer volunteer = Volunteer.on(peer, access, VolunteerOptions.DEFAULT, job -> System.out.println(job.name()))) {
 *     world.sleep(Duration.ofHours(1));
 * }
 * }</pre>
 */
@NullMarked
package dev.starling.programs.jobs;

import org.jspecify.annotations.NullMarked;
