package dev.starling.study.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.peer.World;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Setup;
import dev.starling.testbed.scenario.Recording;
import dev.starling.testbed.trace.SpanSink;
import dev.starling.testbed.web.Runs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.ToIntBiFunction;
import org.jspecify.annotations.Nullable;

/** Runs scenarios for the command line, either to their end, or with a page and typed commands until the user quits. */
final class TestbedRunner {
    private static final int OBSERVATIONS_MAX = 200_000;

    /** A small network is usually ready within this time, so that its page can open with the first results. */
    private static final Duration QUICK_START = Duration.ofSeconds(2);

    private static final Duration STOP_CHECK_INTERVAL = Duration.ofSeconds(1);

    private final Shell shell;
    private final Console console;
    private final TraceOptions tracing;
    private final StopSignal stop;
    private final Progress progress;
    private @Nullable Path record;

    /** Whether the user has typed {@code quit}, or the page has requested another run. */
    private BooleanSupplier superseded = () -> false;

    private BooleanSupplier anotherFollows = () -> false;

    /** Whether an exporter has lost spans in any run. A later run that the page starts does not undo that. */
    private boolean spansLost;

    TestbedRunner(Shell shell, Console console, @Nullable Path record, TraceOptions tracing) {
        this.shell = shell;
        this.console = console;
        this.record = record;
        this.tracing = tracing;
        stop = shell.handleSignals();
        progress = new Progress(shell, console.json());
    }

    /** Fails if a run cannot work. */
    static void requireFeasible(Setup setup) {
        try {
            setup.requireFeasible();
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(
                    String.valueOf(e.getMessage()),
                    e instanceof Setup.HeapTooSmall ? ExitCode.OUT_OF_MEMORY : ExitCode.FAILED);
        }
    }

    /** Runs a scenario to its end at full speed, and returns the exit code. */
    int runToEnd(Scenario scenario) {
        requireFeasible(scenario.setup());
        RunReporter reporter = new RunReporter(shell, console, scenario, RunReporter.Audience.BATCH);
        // Observing the peers takes time, and only checks need it.
        int observations = scenario.goal().checks().isEmpty() ? 0 : 1;
        return run(scenario, observations, reporter, _ -> {}, (run, losses) -> {
            try {
                run.skipAll();
            } catch (StopSignal.Stopped byUser) {
                if (testsInRounds(run)) {
                    reporter.end(run, List.of());
                }
                throw byUser;
            }
            return reporter.end(run, losses.end());
        });
    }

    /**
     * Runs a scenario, and then those that the page requests. Returns the exit code of the last.
     *
     * @param port the page's port, −1 for the default, or empty for no page
     * @param endsWithScenario whether the command ends when the first scenario does
     */
    int runInteractively(Scenario first, OptionalInt port, boolean opensBrowser, boolean endsWithScenario) {
        requireFeasible(first.setup());
        Runs runs = new Runs(first);
        Duration delay = first.setup().peers() > PeersProtocol.FULL_MESH_PEERS_MAX ? Duration.ZERO : QUICK_START;
        try (PageAnnouncer page = new PageAnnouncer(shell, console, opensBrowser)) {
            TestbedConsole typed = new TestbedConsole(shell, console, progress);
            superseded = () -> typed.hasQuit() || runs.wantsNext();
            anotherFollows = runs::wantsNext;
            RunReporter.Audience audience = RunReporter.Audience.TERMINAL;
            int exitCode = ExitCode.DONE;
            for (Optional<Scenario> next = Optional.of(first);
                    next.isPresent() && !typed.hasQuit();
                    next = runs.next()) {
                boolean isFirst = audience == RunReporter.Audience.TERMINAL;
                RunReporter reporter = new RunReporter(shell, console, next.get(), audience);
                Consumer<Run> beforeStart = run -> {
                    runs.starting(run);
                    typed.attach(run, reporter);
                    if (isFirst) {
                        port.ifPresent(number -> page.serve(number, runs, delay));
                    }
                };
                exitCode = run(next.get(), OBSERVATIONS_MAX, reporter, beforeStart, (run, _) -> {
                    runs.show();
                    return interact(run, reporter, () -> typed.invite(page), isFirst && endsWithScenario);
                });
                stopWritingFiles(runs.wantsNext());
                audience = RunReporter.Audience.PAGE;
            }
            return spansLost ? ExitCode.FAILED : exitCode;
        }
    }

    /** Lets the user take over. The default test of peers runs before that, whereas the rounds of an overlay are the test. */
    private int interact(Run run, RunReporter reporter, Runnable invite, boolean endsWithScenario) {
        int exitCode = ExitCode.DONE;
        if (run.scenario().mode() == Scenario.Mode.TEST && !testsInRounds(run)) {
            run.skipAll();
            exitCode = run.script().isOver() ? reporter.end(run, List.of()) : exitCode;
        }
        invite.run();
        try {
            run.drive(() -> endsWithScenario && run.script().isOver());
        } finally {
            if (testsInRounds(run)) {
                exitCode = reporter.end(run, List.of());
            }
        }
        return exitCode;
    }

    /** Returns whether a run consists of rounds, whose results are summarized at any end, also after Ctrl-C. */
    private static boolean testsInRounds(Run run) {
        return run.scenario().mode() == Scenario.Mode.TEST
                && run.setup().protocol().kind() == Protocol.Kind.OVERLAY;
    }

    /** Stops writing the recording and the trace file, which the next run would overwrite. */
    private void stopWritingFiles(boolean anotherRunFollows) {
        if (anotherRunFollows) {
            if (record != null) {
                console.note(
                        record + " contains the run so far; to save runs that the page starts, use its Share button");
                record = null;
            }
            tracing.endFile()
                    .ifPresent(file -> console.note(file + " contains the spans so far; later spans are not written"));
        }
    }

    /** Opens the world and the files of one run, starts it, and passes it to {@code body}, which returns the exit code. */
    private int run(
            Scenario scenario,
            int observations,
            RunReporter reporter,
            Consumer<Run> beforeStart,
            ToIntBiFunction<Run, SpanLossReport> body) {
        Setup setup = scenario.setup();
        try (RecordingFile recording = RecordingFile.open(record, Recording.head(setup))) {
            List<SpanSink> sinks = tracing.open(shell);
            World world =
                    setup.simulated() ? setup.simulatedWorld() : shell.worlds().open(console::note);
            Run run = new Run(scenario, world, new ObservationLog(observations), sinks, listener(reporter, recording));
            try (SpanLossReport losses = new SpanLossReport(run.traces(), tracing.sendsToServers(), console)) {
                beforeStart.accept(run);
                if (!run.start()) {
                    return ExitCode.DONE;
                }
                tracing.beginFile();
                int exitCode;
                try {
                    exitCode = body.applyAsInt(run, losses);
                } catch (StopSignal.Stopped byUser) {
                    recording.line(Recording.end(run));
                    throw byUser;
                }
                recording.line(Recording.end(run));
                spansLost |= !losses.finish();
                return spansLost ? ExitCode.FAILED : exitCode;
            } finally {
                progress.clear();
                close(run, world);
            }
        }
    }

    /**
     * Closing thousands of peers takes many seconds, which must not delay Ctrl-C. A simulated world holds only memory, so the last one
     * stays open.
     */
    private void close(Run run, World world) {
        if (world.isSimulated() && !anotherFollows.getAsBoolean()) {
            run.abandon();
            return;
        }
        CompletableFuture<Boolean> closed = new CompletableFuture<>();
        Thread.ofVirtual().name("testbed close").start(() -> {
            try (world) {
                run.close();
            } finally {
                closed.complete(true);
            }
        });
        while (!closed.copy()
                .completeOnTimeout(false, STOP_CHECK_INTERVAL.toMillis(), TimeUnit.MILLISECONDS)
                .join()) {
            stop.check();
        }
    }

    private Run.Listener listener(RunReporter reporter, RecordingFile recording) {
        return new Run.Listener() {
            @Override
            public void at(String step, int done, int of) {
                progress.at(step, done, of);
            }

            @Override
            public boolean wantsEnd() {
                stop.check();
                return superseded.getAsBoolean();
            }

            @Override
            public void commandBegan(Run.Moment command) {
                recording.line(Recording.line(command));
            }

            @Override
            public void emitted(Run.Event event) {
                reporter.print(event);
            }
        };
    }
}
