package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.testbed.check.Verdict;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

/** Prints the progress and results of any scenario or replay, and handles the signals that end it. */
final class ScenarioReporter implements AutoCloseable {
    /**
     * The result of a scenario.
     *
     * @param started whether all peers were ready and linked in time
     */
    record Outcome(
            String name, String world, long seed, boolean held, boolean started, Map<String, Verdict> verdicts) {}

    private final Console console;
    private final Progress progress;
    private final StopSignal stop = new StopSignal();

    ScenarioReporter(Shell shell, Console console) {
        this.console = console;
        shell.worlds().signalsTo(stop);
        progress = new Progress(shell, console.json());
    }

    /** Returns a progress listener that also checks for a stop request, but only on the calling thread. */
    static dev.starling.testbed.Progress watched(Progress progress, StopSignal stop) {
        Thread driver = Thread.currentThread();
        return (step, done, of) -> {
            if (Thread.currentThread().equals(driver)) {
                stop.check();
            }
            progress.at(step, done, of);
        };
    }

    /** Returns the progress listener for a run that this thread drives. */
    dev.starling.testbed.Progress watched() {
        return watched(progress, stop);
    }

    /** Throws if a signal has arrived. */
    void check() {
        stop.check();
    }

    void result(Supplier<JsonEvent> json, Supplier<String> text) {
        console.result(json, text);
    }

    /** Prints a lesson's caption, except in JSON mode. */
    void caption(String text) {
        if (!console.json() && !text.isEmpty()) {
            console.out().line("\n" + text);
        }
    }

    /**
     * Prints one line for each check, and the summary.
     *
     * @param fields this kind of scenario's keys in the JSON summary
     * @param after the text to append to the summary
     * @return the exit code
     */
    int end(Outcome ending, Record fields, String after) {
        int width = ending.verdicts.keySet().stream().mapToInt(String::length).reduce(36, Math::max);
        ending.verdicts.forEach((name, verdict) -> result(
                () -> new CheckEvent(name, verdict.held(), verdict.detail()),
                () -> String.format(
                                Locale.ROOT,
                                "%-10s  %-" + width + "s %s",
                                painted(verdict.held(), "passed", "failed"),
                                name,
                                verdict.detail())
                        .stripTrailing()));
        result(
                () -> new SummaryEvent(ending.name, ending.world, ending.seed, ending.held, ending.started, fields),
                () -> ending.name + ", " + ending.world + " world: " + verdict(ending, after));
        return ending.held ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** Describes the result. A scenario may allow an incomplete start, which then qualifies its success. */
    private String verdict(Outcome ending, String after) {
        String result = painted(ending.held, "all checks passed", "some checks failed") + after;
        if (ending.started) {
            return result;
        }
        return result + "; some peers or links were missing at the start"
                + (ending.held ? ", which this scenario allows (whole: false)" : "");
    }

    private String painted(boolean good, String yes, String no) {
        return good ? console.paint().good(yes) : console.paint().bad(no);
    }

    @Override
    public void close() {
        progress.clear();
    }

    record CheckEvent(String name, boolean held, String detail) implements JsonEvent {}

    record SummaryEvent(
            String scenario,
            String world,
            long seed,
            boolean held,
            boolean started,
            @Inline Record fields) implements JsonEvent {}
}
