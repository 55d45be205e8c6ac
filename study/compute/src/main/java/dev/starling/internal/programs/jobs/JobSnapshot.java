package dev.starling.internal.programs.jobs;

import dev.starling.internal.programs.work.JobMachine.Stage;
import dev.starling.programs.jobs.JobStatus;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a job for display. Immutable.
 *
 * @param status the totals
 * @param each the number of units per entry of {@code stages}; the last entry may have fewer
 * @param stages the least advanced stage in each group of units, with disputes taking precedence
 * @param held the current leases, oldest first, up to 2,000
 * @param incidents the recent incidents, oldest first
 */
public record JobSnapshot(JobStatus status, int each, List<Stage> stages, List<Lease> held, List<Incident> incidents) {
    public JobSnapshot {
        stages = List.copyOf(stages);
        held = List.copyOf(held);
        incidents = List.copyOf(incidents);
    }

    /** Tests whether results await confirmation while no worker is computing. */
    public boolean needsConfirmingWorkers() {
        return held.isEmpty() && (stages.contains(Stage.ANSWERED) || stages.contains(Stage.DISPUTED));
    }

    /**
     * A unit that is leased to a worker.
     *
     * @param seconds the age of the lease
     */
    public record Lease(int unit, String worker, long seconds) {}

    /** The kinds of incident. */
    public enum IncidentKind {
        /** Two workers disagree. */
        DISPUTED,
        /** A worker has given a wrong result. */
        CAUGHT,
        /** An accepted result was withdrawn. */
        REOPENED,
        GIVEN_UP
    }

    /**
     * An incident.
     *
     * @param unit the unit concerned, or −1
     * @param worker the worker concerned, or the empty string
     */
    public record Incident(IncidentKind what, int unit, String worker) {}

    /**
     * The details of one unit.
     *
     * @param holders the workers that hold a lease on it
     * @param answers the workers that have returned a result
     * @param problem the reason why there is no result, or the empty string
     */
    public record UnitDetails(
            int unit, Stage stage, List<String> holders, List<WorkerResult> answers, String problem) {}

    /**
     * One worker's result.
     *
     * @param accepted whether it matches the accepted result; empty while none is accepted
     */
    public record WorkerResult(String worker, Optional<Boolean> accepted) {}
}
