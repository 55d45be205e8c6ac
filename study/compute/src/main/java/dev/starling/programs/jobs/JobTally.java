package dev.starling.programs.jobs;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/** The counts of a job's units and the standing of its workers. Thread-safe. */
final class JobTally {
    private final Map<Integer, JobStatus.WorkerStatus> helpers = new TreeMap<>();
    private int done;
    private int givenUp;
    private int disputes;
    private long computations;

    synchronized void count(int settled, int failed, int disputed) {
        done += settled;
        givenUp += failed;
        disputes += disputed;
    }

    synchronized void computations(long total) {
        computations = total;
    }

    synchronized long computations() {
        return computations;
    }

    /** Replaces a worker's entry with a function of the previous one. */
    synchronized void update(int worker, String name, UnaryOperator<JobStatus.WorkerStatus> change) {
        helpers.put(
                worker,
                change.apply(helpers.getOrDefault(worker, new JobStatus.WorkerStatus(name, false, 0, false, false))));
    }

    synchronized JobStatus status(int units) {
        return new JobStatus(units, done, givenUp, computations, disputes, List.copyOf(helpers.values()));
    }
}
