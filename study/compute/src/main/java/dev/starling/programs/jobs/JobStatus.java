package dev.starling.programs.jobs;

import java.util.List;

/**
 * The progress of a job. Immutable.
 *
 * @param units the number of units
 * @param done the settled units
 * @param abandoned the units that no worker could complete
 * @param computations the results received
 * @param disputes the units on which two workers disagreed
 * @param workers the current and former workers
 */
public record JobStatus(
        int units, int done, int abandoned, long computations, int disputes, List<WorkerStatus> workers) {
    public JobStatus {
        workers = List.copyOf(workers);
    }

    /**
     * A worker of the job.
     *
     * @param peer its peer id, or {@link Job#OWN}
     * @param connected whether it is connected
     * @param credit the fuel of its accepted results
     * @param trusted whether most of its results are accepted without confirmation
     * @param banned whether it gave a wrong result and gets no more units
     */
    public record WorkerStatus(String peer, boolean connected, long credit, boolean trusted, boolean banned) {}
}
