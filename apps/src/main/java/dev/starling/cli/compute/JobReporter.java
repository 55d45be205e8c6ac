package dev.starling.cli.compute;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.TerminalText;
import dev.starling.compute.Outcome;
import java.io.IOException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Prints the progress and the summary of a job. Thread-safe. */
final class JobReporter {
    private static final int STDERR_CHARS_MAX = 300;

    private final Console console;
    private final Progress progress;
    private final ResultStore units;
    private final int all;
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    JobReporter(Console console, Progress progress, ResultStore units) {
        this.console = console;
        this.progress = progress;
        this.units = units;
        all = units.names().size();
    }

    Console console() {
        return console;
    }

    /** Counts a unit as done. */
    void done(String unit) {
        failed.remove(unit);
        done.add(unit);
        progress.at("units", done.size(), all);
    }

    /** Counts a unit as pending again. */
    void undone(String unit) {
        done.remove(unit);
        failed.remove(unit);
    }

    void failed(String unit, Outcome outcome) {
        failed(unit, reason(outcome));
    }

    void failed(String unit, String reason) {
        failed.add(unit);
        if (console.json()) {
            console.out()
                    .lineNow(JsonLine.event("failed-unit")
                            .with("unit", unit)
                            .with("reason", reason)
                            .end());
        } else {
            note(TerminalText.inline(unit) + ": " + TerminalText.inline(reason));
        }
    }

    /** Prints a message without garbling the progress line. */
    void note(String sentence) {
        progress.clear();
        console.note(sentence);
    }

    void clear() {
        progress.clear();
    }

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
        progress.clear();
        console.result(
                () -> JsonLine.event("summary")
                        .with("units", all)
                        .with("done", done.size())
                        .with("failed", failed.size())
                        .with("computations", computations),
                () -> done.size() + " of " + all + " done" + (failed.isEmpty() ? "" : ", " + failed.size() + " failed")
                        + more);
    }

    /** Appends a remedy, if one is known, to the reason why a worker process ended. */
    static String withRemedy(String reason) {
        return reason.endsWith("too little memory") ? reason + "; allow more with --memory" : reason;
    }

    /** Returns the end of the text without splitting a surrogate pair. */
    private static String last(String text) {
        int from = text.length() - STDERR_CHARS_MAX;
        return text.substring(Character.isLowSurrogate(text.charAt(from)) ? from + 1 : from);
    }

    private static String reason(Outcome outcome) {
        String stderr = outcome.said().strip();
        // The cause of a failure is at the end of the program's stderr.
        stderr = stderr.isEmpty() ? "" : ": " + (stderr.length() <= STDERR_CHARS_MAX ? stderr : "… " + last(stderr));
        return switch (outcome.kind()) {
            case ENDED -> "the program exited with code " + outcome.code() + stderr;
            case FAULT -> "the program crashed" + stderr;
            case OUT_OF_FUEL -> "the program exceeded its step limit; allow more with --fuel" + stderr;
            case TOO_DEEP -> "stack overflow: more than 10000 nested calls; reduce the recursion" + stderr;
            case TOO_LONG -> "the result is larger than 16 MiB; split the input" + stderr;
            case LATE, GONE -> withRemedy(outcome.said());
            case REFUSED -> "the program cannot be run" + stderr;
        };
    }
}
