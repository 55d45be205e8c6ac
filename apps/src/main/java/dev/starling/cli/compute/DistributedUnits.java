package dev.starling.cli.compute;

import dev.starling.cli.frame.FileErrors;
import dev.starling.cli.frame.JsonLine;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobPicture;
import dev.starling.programs.jobs.JobStatus;
import dev.starling.programs.jobs.JobStatus.Helper;
import dev.starling.programs.jobs.JobUnits;
import dev.starling.programs.jobs.SettledUnit;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Connects the inputs and results on disk to a job that volunteers help to compute. */
final class DistributedUnits implements JobUnits {
    /** A single poll may fall between two units, so idleness is reported only after this many. */
    private static final int IDLE_POLLS = 2;

    private final ResultStore units;
    private final JobReporter report;
    private final List<String> names;
    /** The units whose result comes from a single volunteer. */
    private final Set<Integer> unconfirmed = ConcurrentHashMap.newKeySet();

    private final Map<Integer, Set<String>> noted = new ConcurrentHashMap<>();
    private boolean stalled;
    private long idlePolls;

    DistributedUnits(ResultStore units, JobReporter report) {
        this.units = units;
        this.report = report;
        names = units.names();
    }

    /** Restores the state of an earlier run into the job. */
    void recall(Job job) {
        for (int unit = 0; unit < names.size(); unit++) {
            Journal.Entry entry = units.known().get(names.get(unit));
            if (entry != null) {
                job.restoreSettled(unit, entry.answer(), entry.workers());
                restsOn(unit, entry.workers());
                report.done(names.get(unit));
            } else {
                for (String note : units.notes(names.get(unit))) {
                    job.restoreUnsettled(unit, note);
                }
            }
        }
        units.caught().forEach(job::restoreBan);
    }

    private void restsOn(int unit, List<String> workers) {
        if (workers.size() == 1 && !workers.contains(Job.OWN)) {
            unconfirmed.add(unit);
        }
    }

    /** Returns the name of a unit's input. */
    String name(int unit) {
        return names.get(unit);
    }

    @Override
    public int count() {
        return names.size();
    }

    @Override
    public String edition() {
        return units.edition();
    }

    @Override
    public byte[] input(int unit) throws IOException {
        try {
            return units.input(names.get(unit));
        } catch (IOException unreadable) {
            throw new IOException(FileErrors.text(unreadable), unreadable);
        }
    }

    @Override
    public void settled(SettledUnit settled) throws IOException {
        String name = names.get(settled.unit());
        noted.remove(settled.unit());
        if (!settled.outcome().isDone()) {
            report.failed(name, settled.outcome());
            return;
        }
        try {
            units.store(name, settled);
            restsOn(settled.unit(), settled.workers());
            report.done(name);
        } catch (IllegalArgumentException e) {
            report.failed(name, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void unsettled(int unit, String note) throws IOException {
        // A volunteer that repeatedly takes and returns a unit must not fill the disk.
        if (noted.computeIfAbsent(unit, _ -> new HashSet<>()).add(note)) {
            units.unsettled(names.get(unit), note);
        }
    }

    @Override
    public void reopened(int unit) throws IOException {
        String name = names.get(unit);
        units.forget(name);
        unconfirmed.remove(unit);
        report.undone(name);
    }

    @Override
    public void givenUp(int unit, String reason) {
        report.failed(names.get(unit), JobReporter.withRemedy(reason));
    }

    @Override
    public void caught(String worker) throws IOException {
        units.caught(worker);
        report.note(worker + " returned a wrong result; all its results are discarded");
    }

    @Override
    public void helps(String worker) {
        report.note(worker + " joined as a volunteer");
    }

    /** Reports once, until the job moves again, that answers wait for confirmation or that no volunteer is computing. */
    void warnIfStalled(JobPicture picture) {
        boolean now = picture.needsConfirmingWorkers();
        if (now && !stalled) {
            report.note(
                    "results need confirmation, but no other volunteer is available: add one (on the internet, from another network),"
                            + " or restart with --cores 1, or with --copies 1 if you trust the volunteers");
        }
        stalled = now;
        idlePolls = !now && picture.held().isEmpty() ? idlePolls + 1 : 0;
        if (idlePolls == IDLE_POLLS) {
            report.note(
                    "no volunteer is computing: none is connected, or each works on another job or pauses because its computer is in use, on"
                            + " battery or outside its --hours; 'starling volunteer --always' does not pause");
        }
    }

    /** Prints the summary after the user has interrupted the job. */
    void interrupted(JobStatus status) {
        report.interrupted(status.computations());
    }

    /** Prints the volunteers' contributions and the summary, and returns the exit code. */
    int finish(JobStatus status) throws IOException {
        List<Helper> helpers = status.workers().stream()
                .filter(one -> !one.peer().equals(Job.OWN) && (one.credit() > 0 || one.caught()))
                .toList();
        if (report.console().json()) {
            helpers.forEach(one -> report.console()
                    .out()
                    .lineNow(JsonLine.event("helper")
                            .with("peer", one.peer())
                            .with("credit", one.credit())
                            .with("caught", one.caught())
                            .end()));
        }
        if (!unconfirmed.isEmpty()) {
            report.note("results computed by only one volunteer: " + unconfirmed.size() + " of " + names.size()
                    + "; a job with --copies 2 has each one confirmed");
        }
        if (status.disputes() > 0) {
            report.note("units on which volunteers disagreed: " + status.disputes());
        }
        long all = status.workers().stream().mapToLong(Helper::credit).sum();
        long theirs = helpers.stream().mapToLong(Helper::credit).sum();
        return report.finish(
                status.computations(),
                helpers.isEmpty()
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                "; %d volunteer(s) did %.0f %% of the work, with %.2f computations per unit",
                                helpers.size(),
                                100.0 * theirs / Math.max(1, all),
                                (double) status.computations()
                                        / Math.max(
                                                1,
                                                status.units() - units.known().size())));
    }
}
