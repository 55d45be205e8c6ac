package dev.starling.programs.jobs;

import dev.starling.internal.programs.jobs.JobSnapshot;
import dev.starling.internal.programs.jobs.JobSnapshot.Incident;
import dev.starling.internal.programs.jobs.JobSnapshot.IncidentKind;
import dev.starling.internal.programs.work.JobMachine;
import dev.starling.internal.programs.work.JobMachine.Stage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** Builds the snapshots of a job, on its machine's loop. */
final class JobView {
    private static final int HELD_MAX = 2_000;
    /** The order of precedence among the stages of units that share a cell. */
    private static final List<Stage> PRECEDENCE =
            List.of(Stage.DISPUTED, Stage.LENT, Stage.ANSWERED, Stage.WAITING, Stage.GIVEN_UP, Stage.DONE);

    private final JobMachine machine;
    private final int units;
    private final IntFunction<String> names;
    private final RecentIncidents incidents = new RecentIncidents();

    JobView(JobMachine machine, int units, IntFunction<String> names) {
        this.machine = machine;
        this.units = units;
        this.names = names;
    }

    void happened(IncidentKind what, int unit, String worker) {
        incidents.add(new Incident(what, unit, worker));
    }

    /**
     * Returns a snapshot.
     *
     * @param cells the maximum number of cells
     */
    JobSnapshot snapshot(JobStatus status, int cells, long nowNs) {
        int each = Math.max(1, Math.ceilDiv(units, cells));
        List<Stage> stages = new ArrayList<>(Math.ceilDiv(units, each));
        for (int first = 0; first < units; first += each) {
            int seen = PRECEDENCE.size() - 1;
            for (int unit = first; unit < Math.min(units, first + each); unit++) {
                seen = Math.min(seen, PRECEDENCE.indexOf(machine.stage(unit)));
            }
            stages.add(PRECEDENCE.get(seen));
        }
        List<JobSnapshot.Lease> held = machine.loans(HELD_MAX).stream()
                .map(loan -> new JobSnapshot.Lease(
                        loan.unit(),
                        names.apply(loan.worker()),
                        Duration.ofNanos(nowNs - loan.sinceNs()).toSeconds()))
                .toList();
        return new JobSnapshot(status, each, stages, held, incidents.toList());
    }

    JobSnapshot.UnitDetails unitDetails(int unit, String problem) {
        Stage stage = machine.stage(unit);
        List<String> holders = machine.loans(Integer.MAX_VALUE).stream()
                .filter(loan -> loan.unit() == unit)
                .map(loan -> names.apply(loan.worker()))
                .toList();
        List<JobSnapshot.WorkerResult> answers = new ArrayList<>();
        machine.answers(unit)
                .forEach((worker, same) -> answers.add(new JobSnapshot.WorkerResult(
                        names.apply(worker), stage == Stage.DONE ? Optional.of(same) : Optional.empty())));
        return new JobSnapshot.UnitDetails(unit, stage, holders, answers, stage == Stage.DONE ? "" : problem);
    }
}
