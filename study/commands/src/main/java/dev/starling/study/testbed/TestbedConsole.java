package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Run;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads commands for the current run from stdin, one per line. The end of stdin does not end the run. */
final class TestbedConsole {
    private static final List<String> OWN_HELP = List.of(
            "status                the results so far",
            "help                  this list",
            "quit, Ctrl-C          exit");

    private static final long PAUSE_NOTICED_MS = 1000;

    private record Target(Run run, RunReporter reporter) {}

    private final Shell shell;
    private final Console console;
    private final Progress progress;
    private volatile @Nullable Target target;
    private volatile boolean quit;
    private boolean invited;

    TestbedConsole(Shell shell, Console console, Progress progress) {
        this.shell = shell;
        this.console = console;
        this.progress = progress;
    }

    /** Sends all further commands to a run, which may still be starting. */
    void attach(Run run, RunReporter reporter) {
        target = new Target(run, reporter);
    }

    /** Prints the usage hint and the address of the page, and starts reading stdin. Only the first call has an effect. */
    void invite(PageAnnouncer page) {
        if (!invited) {
            invited = true;
            console.note("running; type help, or status for the results; Ctrl-C stops");
            page.announce();
            Thread.ofVirtual().name("testbed stdin").start(this::read);
        }
    }

    boolean hasQuit() {
        return quit;
    }

    private void read() {
        LineInput input = LineInput.withAnyEnding(shell.in());
        boolean anyLine = false;
        try {
            for (LineInput.Line line = input.next(); line != null && !quit; line = input.next()) {
                anyLine = true;
                String text = Texts.stripped(line.text());
                if (line.problem() != LineInput.Problem.NONE) {
                    console.note(line.problem().text);
                } else if (!text.isEmpty()) {
                    execute(Objects.requireNonNull(target), text);
                }
            }
            // Without any input, nobody needs this note, and the page's address stays the last line.
            if (anyLine && !quit) {
                console.note("stdin has ended, so no more commands are read; press Ctrl-C to stop");
            }
        } catch (IOException e) {
            console.note("cannot read stdin any more: " + FileProblems.text(e));
        }
    }

    private void execute(Target to, String line) {
        switch (line) {
            case "quit", "exit" -> quit = true;
            case "help" ->
                console.note(Stream.of(List.of("commands:"), to.run.setup().helpLines(), OWN_HELP)
                        .flatMap(List::stream)
                        .toList());
            case "status" -> printStatus(to, /* withPeers= */ true);
            default -> submit(to, line);
        }
    }

    /** Runs a command and prints its result. It waits for that unless the run is paused, because the user must then be able to resume it. */
    private void submit(Target to, String line) {
        CompletableFuture<Answer> answer = to.run.submit(line);
        CompletableFuture<Boolean> printed = new CompletableFuture<>();
        Thread.ofVirtual().name("testbed result").start(() -> {
            try {
                print(to, answer.join());
            } finally {
                printed.complete(true);
            }
        });
        while (!printed.copy()
                .completeOnTimeout(false, PAUSE_NOTICED_MS, TimeUnit.MILLISECONDS)
                .join()) {
            if (to.run.pace().paused()) {
                console.note("virtual time is paused, so this command ends after resume or step");
                return;
            }
        }
    }

    private void print(Target of, Answer answer) {
        progress.clear();
        if (answer.event().equals("pinged")) {
            printStatus(of, /* withPeers= */ false);
        } else {
            of.reporter.print(answer);
        }
    }

    private void printStatus(Target of, boolean withPeers) {
        of.run
                .ask(() -> of.reporter.printStatus(of.run, withPeers, List.of()))
                .exceptionally(failure -> {
                    console.note(String.valueOf(Objects.requireNonNullElse(failure.getCause(), failure)
                            .getMessage()));
                    return false;
                })
                .join();
    }
}
