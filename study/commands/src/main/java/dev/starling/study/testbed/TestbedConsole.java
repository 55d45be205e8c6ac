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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads commands for the current run from stdin, one per line. The end of stdin does not end the run. */
final class TestbedConsole {
    private static final List<String> OWN_HELP = List.of(
            "status                the results so far",
            "help                  this list",
            "quit, Ctrl-C          exit");

    private record Target(Run run, RunReporter reporter) {}

    private final Shell shell;
    private final Console console;
    private final Progress progress;
    private volatile @Nullable Target target;
    private volatile boolean quit;

    TestbedConsole(Shell shell, Console console, Progress progress) {
        this.shell = shell;
        this.console = console;
        this.progress = progress;
    }

    /** Sends all further commands to a run. For the first one, it tells the user how to go on. */
    void attach(Run run, RunReporter reporter, PageAnnouncer page) {
        boolean first = target == null;
        target = new Target(run, reporter);
        if (first) {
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
            default -> {
                Answer answer = to.run.submit(line).join();
                progress.clear();
                if (answer.event().equals("pinged")) {
                    printStatus(to, /* withPeers= */ false);
                } else {
                    to.reporter.print(answer);
                }
            }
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
