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

/** Tells how far a job is, and what came of it. Safe to use from any thread. */
final class Report {
    private static final int SAID_MAX = 300;

    private final Console console;
    private final Progress progress;
    private final Results units;
    private final int all;
    private final Set<String> done = ConcurrentHashMap.newKeySet();
    private final Set<String> failed = ConcurrentHashMap.newKeySet();

    Report(Console console, Progress progress, Results units) {
        this.console = console;
        this.progress = progress;
        this.units = units;
        all = units.names().size();
    }

    Console console() {
        return console;
    }

    /** A unit has its result. */
    void done(String unit) {
        failed.remove(unit);
        done.add(unit);
        progress.at("units", done.size(), all);
    }

    /** What was said of a unit does not hold. */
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

    /** A sentence between the steps of the progress. */
    void note(String sentence) {
        progress.clear();
        console.note(sentence);
    }

    void clear() {
        progress.clear();
    }

    /** The last word; the exit code. */
    int finish(long computations, String more) throws IOException {
        units.finish();
        last(computations, more);
        return done.size() == all ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** The last word where the user has ended it. */
    void interrupted(long computations) {
        last(computations, "; the same command goes on");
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

    /** Why a process has ended, with what to do where that is known. */
    static String advised(String reason) {
        return reason.endsWith("too little memory") ? reason + "; allow more with --memory" : reason;
    }

    /** Without half a character. */
    private static String last(String text) {
        int from = text.length() - SAID_MAX;
        return text.substring(Character.isLowSurrogate(text.charAt(from)) ? from + 1 : from);
    }

    private static String reason(Outcome outcome) {
        String said = outcome.said().strip();
        // Why a program has given up stands at the end of what it says.
        said = said.isEmpty() ? "" : ": " + (said.length() <= SAID_MAX ? said : "… " + last(said));
        return switch (outcome.kind()) {
            case ENDED -> "the program ended with " + outcome.code() + said;
            case FAULT -> "the program has a fault" + said;
            case OUT_OF_FUEL -> "it took more steps than it may; allow more with --fuel" + said;
            case TOO_DEEP -> "more than 10000 calls were within each other" + said;
            case TOO_LONG -> "its result has more than 16 MiB" + said;
            case LATE, GONE -> advised(outcome.said());
            case REFUSED -> "it cannot be run" + said;
        };
    }
}
