package dev.starling.cli.compute;

import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Problems;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobStatus;
import dev.starling.programs.jobs.JobStatus.Helper;
import dev.starling.programs.jobs.JobUnits;
import dev.starling.programs.jobs.SettledUnit;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Units for which others compute as well. */
final class Helped implements JobUnits {
    private final Results units;
    private final Report report;
    private final List<String> names;
    /** Units whose result rests on the word of one volunteer. */
    private final Set<Integer> unconfirmed = ConcurrentHashMap.newKeySet();

    Helped(Results units, Report report) {
        this.units = units;
        this.report = report;
        names = units.names();
    }

    /** What an earlier run has found out. */
    void recall(Job job) {
        for (int unit = 0; unit < names.size(); unit++) {
            Journal.Entry entry = units.known().get(names.get(unit));
            if (entry != null) {
                job.recall(unit, entry.answer(), entry.workers());
                restsOn(unit, entry.workers());
                report.done(names.get(unit));
            }
        }
        units.caught().forEach(job::distrust);
    }

    private void restsOn(int unit, List<String> workers) {
        if (workers.size() == 1 && !workers.contains(Job.OWN)) {
            unconfirmed.add(unit);
        }
    }

    /** What an input is called. */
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
            throw new IOException(Problems.text(unreadable), unreadable);
        }
    }

    @Override
    public void settled(SettledUnit settled) throws IOException {
        String name = names.get(settled.unit());
        if (!settled.outcome().isDone()) {
            report.failed(name, settled.outcome());
            return;
        }
        try {
            units.keep(name, settled);
            restsOn(settled.unit(), settled.workers());
            report.done(name);
        } catch (IllegalArgumentException e) {
            report.failed(name, String.valueOf(e.getMessage()));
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
        report.failed(names.get(unit), Report.advised(reason));
    }

    @Override
    public void caught(String worker) throws IOException {
        units.caught(worker);
        report.note(worker + " was wrong: nothing of it counts");
    }

    @Override
    public void helps(String worker) {
        report.note(worker + " helps");
    }

    /** The last word where the user has ended it. */
    void interrupted(JobStatus status) {
        report.interrupted(status.computations());
    }

    /** Who has helped, and the last word; the exit code. */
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
            report.note("results on the word of one volunteer: " + unconfirmed.size() + " of " + names.size()
                    + "; a job with --copies 2 has each one confirmed");
        }
        if (status.disputes() > 0) {
            report.note("units on which volunteers differed: " + status.disputes());
        }
        long all = status.workers().stream().mapToLong(Helper::credit).sum();
        long theirs = helpers.stream().mapToLong(Helper::credit).sum();
        return report.finish(
                status.computations(),
                helpers.isEmpty()
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                "; %d helped with %.0f %% of the steps, and %.2f computations a unit were needed",
                                helpers.size(),
                                100.0 * theirs / Math.max(1, all),
                                (double) status.computations() / Math.max(1, status.units())));
    }
}
