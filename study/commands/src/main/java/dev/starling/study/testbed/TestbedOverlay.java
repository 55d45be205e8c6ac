package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.overlay.OverlayControl;
import dev.starling.testbed.overlay.OverlayJob;
import dev.starling.testbed.overlay.OverlayRound;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.overlay.OverlaySummary;
import dev.starling.testbed.overlay.Victims;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.LockSupport;

/** {@code starling testbed --overlay}, which prints one line per round while peers are killed and added. */
final class TestbedOverlay {
    private static final int TYPED_MAX = 100;
    private static final String HELP = "\n" + String.join("\n", OverlayControl.FORMS) + """

            status           the summary so far
            help             this list
            quit, Ctrl-C     exit""";

    /** A command from stdin or from the web page. */
    private record QueuedCommand(String line, CompletableFuture<String> answer) {}

    private final Shell shell;
    private final Console console;
    private final OverlayOptions.Run run;
    /** The commands to execute between two rounds. */
    private final ConcurrentLinkedQueue<QueuedCommand> commands = new ConcurrentLinkedQueue<>();

    /** The wall-clock time that corresponds to virtual time zero, for pacing. */
    private long beganNs = System.nanoTime();

    private boolean quit;

    TestbedOverlay(Shell shell, Console console, OverlayOptions.Run run) {
        this.shell = shell;
        this.console = console;
        this.run = run;
    }

    int run(PageAnnouncer announcer) {
        StopSignal stop = shell.handleSignals();
        Progress progress = new Progress(shell, console.json());
        try (World world = run.simulated()
                        ? MainJob.simulatedWorld(run.settings().seed())
                        : shell.worlds().open(console::note);
                OverlayJob job = new OverlayJob(world, run.settings(), progress::at, () -> {
                    stop.check();
                    keepPace(world);
                });
                OptionalOverlayPage window = OptionalOverlayPage.open(console, announcer, run, this::submit)) {
            window.show(job);
            boolean started = job.start();
            begin(world, started);
            try {
                rounds(job);
            } catch (StopSignal.Stopped stopped) {
                // Ctrl-C is the normal end of an unlimited run.
                summary(job);
                throw stopped;
            }
            summary(job);
            return job.summary().ok() && started ? ExitCode.DONE : ExitCode.FAILED;
        } finally {
            progress.clear();
        }
    }

    /** Slows a simulated overlay to real time while it has a web page. */
    private void keepPace(World world) {
        if (run.simulated() && run.page().isPresent()) {
            long nowNs = System.nanoTime();
            long aheadNs = world.elapsed().toNanos() - (nowNs - beganNs);
            if (aheadNs > 0) {
                LockSupport.parkNanos(aheadNs);
            } else {
                beganNs -= aheadNs;
            }
        }
    }

    private void begin(World world, boolean started) {
        OverlaySettings settings = run.settings();
        if (!started) {
            console.note("not all peers were linked within "
                    + settings.patience().toSeconds() + " s; continuing with the other peers");
        }
        console.result(
                () -> new StartedEvent(
                        world.name(),
                        settings.kind().toString(),
                        settings.peers(),
                        started,
                        rounded(world.elapsed().toNanos() / 1e6)),
                () -> OverlayFormatter.started(settings, world)
                        + "\n"
                        + console.paint().strong(OverlayFormatter.head(settings.kind())));
    }

    private void rounds(OverlayJob job) {
        if ((!run.simulated() || run.page().isPresent()) && !run.once()) {
            console.note("the testbed is running; type help for its commands, or press Ctrl-C to stop");
            Thread.ofVirtual().name("testbed stdin").start(this::read);
        }
        for (int number = 1; !quit && (run.rounds() == 0 || number <= run.rounds()); number++) {
            if (number == run.killAt()) {
                run.kill().ifPresent(victims -> kill(job, victims));
            }
            OverlayRound round = run.once() ? job.roundUntilWhole() : job.round();
            console.result(
                    () -> OverlayFormatter.json(round),
                    () -> OverlayFormatter.text(run.settings().kind(), round));
            for (QueuedCommand next = commands.poll(); next != null; next = commands.poll()) {
                execute(job, next);
            }
        }
    }

    private void read() {
        LineInput input = LineInput.withAnyEnding(shell.in());
        try {
            for (LineInput.Line line = input.next(); line != null; line = input.next()) {
                String text = Texts.stripped(line.text());
                if (line.problem() != LineInput.Problem.NONE) {
                    console.note(line.problem().text);
                } else if (!text.isEmpty()) {
                    submit(text).exceptionally(why -> {
                        console.note(String.valueOf(why.getMessage()));
                        return "";
                    });
                }
            }
        } catch (IOException e) {
            console.note("cannot read stdin any more: " + FileProblems.text(e));
        }
    }

    /** Queues a command. Thread-safe. */
    private CompletableFuture<String> submit(String line) {
        QueuedCommand command = new QueuedCommand(line, new CompletableFuture<>());
        if (commands.size() >= TYPED_MAX) {
            command.answer.completeExceptionally(new IllegalArgumentException(
                    TYPED_MAX + " commands are waiting already: \"" + line + "\" is dropped; type it again later"));
        } else {
            commands.add(command);
        }
        return command.answer;
    }

    private void execute(OverlayJob job, QueuedCommand command) {
        try {
            switch (command.line) {
                case "quit", "exit" -> quit = true;
                case "help" -> console.note(("commands:" + HELP).lines().toList());
                case "status" -> summary(job);
                default -> command.answer.complete(execute(job, OverlayControl.parse(command.line)));
            }
            command.answer.complete("done");
        } catch (IllegalArgumentException e) {
            command.answer.completeExceptionally(e);
        }
    }

    private String execute(OverlayJob job, OverlayControl control) {
        return switch (control) {
            case OverlayControl.Kill(Victims victims) -> kill(job, victims);
            case OverlayControl.Join(int count) -> {
                for (int i = 1; i < count; i++) {
                    joined(job.add());
                }
                yield joined(job.add());
            }
            case OverlayControl.Partition _,
                    OverlayControl.Split _,
                    OverlayControl.Heal _,
                    OverlayControl.Hostile _,
                    OverlayControl.Become _ -> {
                String what = job.obey(control);
                console.result(() -> new HappenedEvent(what), () -> what);
                yield what;
            }
        };
    }

    private String kill(OverlayJob job, Victims victims) {
        String what = job.kill(victims);
        console.result(() -> new KilledEvent(what), () -> "killed " + what);
        return "killed " + what;
    }

    private String joined(int number) {
        console.result(() -> new JoinedEvent(number), () -> "peer " + number + " joins");
        return "peer " + number + " joins";
    }

    private void summary(OverlayJob job) {
        OverlaySummary summary = job.summary();
        console.result(
                () -> OverlayFormatter.json(summary, job.problems()),
                () -> OverlayFormatter.text(summary) + ": "
                        + TestbedSummaryFormatter.verdict(console.paint(), job.problems()));
    }

    private static double rounded(double ms) {
        return Math.round(ms * 1000) / 1000.0;
    }

    record StartedEvent(String world, String overlay, int peers, boolean linked, double afterMs) implements JsonEvent {}

    record HappenedEvent(String what) implements JsonEvent {}

    record KilledEvent(String what) implements JsonEvent {}

    record JoinedEvent(int peer) implements JsonEvent {}
}
