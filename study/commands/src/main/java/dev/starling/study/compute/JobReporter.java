package dev.starling.study.compute;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.TerminalText;
import dev.starling.compute.Outcome;
import dev.starling.compute.Worker;
import dev.starling.internal.programs.jobs.JobSnapshot;
import dev.starling.internal.programs.local.ResultStore;
import dev.starling.internal.programs.local.UnitListener;
import dev.starling.programs.jobs.Job;
import dev.starling.programs.jobs.JobStatus;
import dev.starling.programs.jobs.JobStatus.WorkerStatus;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Prints the progress and the summary of a job. Thread-safe. */
final class JobReporter implements UnitListener {
    private static final int STDERR_CHARS_MAX = 300;

    /** A single poll may fall between two units, so idleness is reported only after this many. */
    private static final int IDLE_POLLS = 2;

    private final Console console;
    private final Progress progress;
    private final ResultStore units;
    private final int all;
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    private boolean stalled;
    private long idlePolls;

    JobReporter(Console console, Progress progress, ResultStore units) {
        this.console = console;
        this.progress = progress;
        this.units = units;
        all = units.names().size();
    }

    @Override
    public void done(String unit) {
        failed.remove(unit);
        done.add(unit);
        progress.at("units", done.size(), all);
    }

    @Override
    public void undone(String unit) {
        done.remove(unit);
        failed.remove(unit);
    }

    @Override
    public void failed(String unit, Outcome outcome) {
        failed(unit, reason(outcome));
    }

    @Override
    public void failed(String unit, String reason) {
        failed.add(unit);
        if (console.json()) {
            console.out().lineNow(new FailedUnitEvent(unit, reason));
        } else {
            note(TerminalText.inline(unit) + ": " + TerminalText.inline(reason));
        }
    }

    @Override
    public void note(String sentence) {
        console.note(sentence);
    }

    @Override
    public void givenUp(String unit, String reason) {
        failed(unit, withRemedy(reason));
    }

    /** Reports once, until the job moves again, that answers wait for confirmation or that no volunteer is computing. */
    void warnIfStalled(JobSnapshot picture) {
        boolean now = picture.needsConfirmingWorkers();
        if (now && !stalled) {
            note(
                    "results need confirmation, but no other volunteer is available: add one (on the internet, from another network),"
                            + " or restart with --cores 1, or with --copies 1 if you trust the volunteers");
        }
        stalled = now;
        idlePolls = !now && picture.held().isEmpty() ? idlePolls + 1 : 0;
        if (idlePolls == IDLE_POLLS) {
            note(
                    "no volunteer is computing: none is connected, or each works on another job or pauses because its computer is in use, on"
                            + " battery or outside its working hours; 'starling volunteer --always' does not pause");
        }
    }

    /** Prints the volunteers' contributions and the summary, and returns the exit code. */
    int finish(JobStatus status, int unconfirmed) throws IOException {
        List<WorkerStatus> helpers = status.workers().stream()
                .filter(one -> !one.peer().equals(Job.OWN) && (one.credit() > 0 || one.banned()))
                .toList();
        if (console.json()) {
            helpers.forEach(one -> console.out().lineNow(new HelperEvent(one.peer(), one.credit(), one.banned())));
        }
        if (unconfirmed > 0) {
            note("results computed by only one volunteer: " + unconfirmed + " of " + all
                    + "; a job with --copies 2 has each one confirmed");
        }
        if (status.disputes() > 0) {
            note("units on which volunteers disagreed: " + status.disputes());
        }
        long credit = status.workers().stream().mapToLong(WorkerStatus::credit).sum();
        long theirs = helpers.stream().mapToLong(WorkerStatus::credit).sum();
        return finish(
                status.computations(),
                helpers.isEmpty()
                        ? ""
                        : String.format(
                                Locale.ROOT,
                                "; %d volunteer(s) did %.0f %% of the work, with %.2f computations per unit",
                                helpers.size(),
                                100.0 * theirs / Math.max(1, credit),
                                (double) status.computations()
                                        / Math.max(
                                                1,
                                                status.units() - units.known().size())));
    }

    void clear() {}

    /** Prints the summary and returns the exit code. */
    int finish(long computations, String more) throws IOException {
        units.finish();
        last(computations, more);
        return done.size() == all ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** Prints the summary after the user has interrupted the job. */
    void interrupted(long computations) {
        last(computations, "; run the same command again to resume");
    }

    private void last(long computations, String more) {
        console.result(
                () -> new SummaryEvent(all, done.size(), failed.size(), computations),
                () -> done.size() + " of " + all + " done" + (failed.isEmpty() ? "" : ", " + failed.size() + " failed")
                        + more);
    }

    /** Appends a remedy, if one is known, to the reason why a worker process ended. */
    private static String withRemedy(String reason) {
        return Worker.isOutOfMemory(reason) ? reason + "; allow more with --memory" : reason;
    }

    /** Returns the end of the text without splitting a surrogate pair. */
    private static String last(String text) {
        int from = text.length() - STDERR_CHARS_MAX;
        return text.substring(Character.isLowSurrogate(text.charAt(from)) ? from + 1 : from);
    }

    private static String reason(Outcome outcome) {
        String stderr = outcome.message().strip();
        // The cause of a failure is at the end of the program's stderr.
        stderr = stderr.isEmpty() ? "" : ": " + (stderr.length() <= STDERR_CHARS_MAX ? stderr : "… " + last(stderr));
        return switch (outcome.kind()) {
            case ENDED -> "the program exited with code " + outcome.code() + stderr;
            case FAULT -> "the program crashed" + stderr;
            case OUT_OF_FUEL -> "the program exceeded its step limit; allow more with --fuel" + stderr;
            case TOO_DEEP -> "stack overflow: more than 10000 nested calls; reduce the recursion" + stderr;
            case TOO_LONG -> "the result is larger than 16 MiB; split the input" + stderr;
            case LATE, GONE -> withRemedy(outcome.message());
            case REFUSED -> "the program cannot be run" + stderr;
        };
    }

    record FailedUnitEvent(String unit, String reason) implements JsonEvent {}

    record HelperEvent(String peer, long credit, boolean caught) implements JsonEvent {}

    record SummaryEvent(int units, int done, int failed, long computations) implements JsonEvent {}
}
