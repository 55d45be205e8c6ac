package dev.starling.internal.programs.local;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobUnits;
import dev.starling.programs.jobs.SettledUnit;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Connects the inputs and results on disk to a job that volunteers help to compute. */
public final class DistributedUnits implements JobUnits {

    private final ResultStore units;
    private final UnitListener report;
    private final List<String> names;
    /** The units whose result comes from a single volunteer. */
    private final Set<Integer> unconfirmed = ConcurrentHashMap.newKeySet();

    private final Map<Integer, Set<String>> noted = new ConcurrentHashMap<>();

    public DistributedUnits(ResultStore units, UnitListener report) {
        this.units = units;
        this.report = report;
        names = units.names();
    }

    /** Restores the state of an earlier run into the job. */
    public void recall(Job job) {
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
    public String name(int unit) {
        return names.get(unit);
    }

    @Override
    public int count() {
        return names.size();
    }

    @Override
    public String version() {
        return units.edition();
    }

    @Override
    public byte[] input(int unit) throws IOException {
        try {
            return units.input(names.get(unit));
        } catch (IOException unreadable) {
            throw new IOException(FileProblems.text(unreadable), unreadable);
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
    public void abandoned(int unit, String reason) {
        report.givenUp(names.get(unit), reason);
    }

    @Override
    public void banned(String worker) throws IOException {
        units.caught(worker);
        report.note(worker + " returned a wrong result; all its results are discarded");
    }

    @Override
    public void joined(String worker) {
        report.note(worker + " joined as a volunteer");
    }

    /** Returns the number of results that come from a single volunteer. */
    public int unconfirmed() {
        return unconfirmed.size();
    }
}
