package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.lines.LineInput;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.live.ControlAnswer;
import dev.starling.testbed.live.ControlText;
import dev.starling.testbed.live.LiveTestbed;
import dev.starling.testbed.live.Overview;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads commands for a running testbed from stdin, one per line, until Ctrl-C. */
final class TestbedConsole {
    private static final String HELP = String.join("\n", ControlText.FORMS) + """

            status                the peers and the summary
            help                  this list
            quit, Ctrl-C          exit""";

    private final Shell shell;
    private final Console console;
    private final PageAnnouncer announcer;
    private volatile @Nullable LiveTestbed testbed;
    private boolean reading;
    private final Progress progress;
    private final StopSignal stop;
    private volatile boolean quit;
    /** The command handler of an overlay that has replaced the testbed, or null. */
    private volatile @Nullable Function<String, CompletableFuture<String>> overlay;

    TestbedConsole(Shell shell, Console console, PageAnnouncer announcer, Progress progress, StopSignal stop) {
        this.shell = shell;
        this.console = console;
        this.announcer = announcer;
        this.progress = progress;
        this.stop = stop;
    }

    /** Runs until a stop or a request for another run. The end of stdin does not end it. */
    void run(LiveTestbed shown, BooleanSupplier another) {
        overlay = null;
        testbed = shown;
        console.note("running; type help, or status for the peers; Ctrl-C stops");
        announcer.announce();
        if (!reading) {
            reading = true;
            Thread.ofVirtual().name("testbed stdin").start(this::read);
        }
        shown.run(() -> {
            stop.check();
            return quit || another.getAsBoolean();
        });
    }

    /** Sends all further commands to an overlay. */
    void redirectTo(Function<String, CompletableFuture<String>> other) {
        overlay = other;
    }

    /** Returns whether the user has typed {@code quit}. */
    boolean isOver() {
        return quit;
    }

    private LiveTestbed testbed() {
        return Objects.requireNonNull(testbed, "the testbed has not been started");
    }

    private void read() {
        LineInput input = LineInput.withAnyEnding(shell.in());
        try {
            for (LineInput.Line line = input.next(); line != null && !quit; line = input.next()) {
                String text = Texts.stripped(line.text());
                if (line.problem() != LineInput.Problem.NONE) {
                    console.note(line.problem().text);
                } else if (!text.isEmpty()) {
                    execute(text);
                }
            }
            if (!quit) {
                console.note("stdin has ended, so no more commands are read; press Ctrl-C to stop");
            }
        } catch (IOException e) {
            console.note("cannot read stdin any more: " + FileProblems.text(e));
        }
    }

    private void execute(String line) {
        Function<String, CompletableFuture<String>> other = overlay;
        if (other != null && !line.equals("quit") && !line.equals("exit")) {
            console.note(other.apply(line)
                    .exceptionally(why -> String.valueOf(why.getMessage()))
                    .join());
            return;
        }
        switch (line) {
            case "quit", "exit" -> quit = true;
            case "help" -> console.note(("commands:\n" + HELP).lines().toList());
            case "status" -> status();
            default -> printAnswer(line, testbed().submit(line).join());
        }
    }

    private void status() {
        Overview now = testbed().fresh().join();
        if (!console.json()) {
            PeerTable.print(console, now.peers(), shell.outIsTerminal());
        }
        printSummary(now.summary());
    }

    private void printSummary(MainJob.Summary summary) {
        List<String> problems = summary.ok()
                ? List.of()
                : testbed().ask(job -> job.problems(summary)).join();
        TestbedCommand.summary(console, summary, problems);
    }

    private void printAnswer(String line, ControlAnswer answer) {
        progress.clear();
        if (!answer.ok()) {
            console.note(List.of(answer.text().split("\n", -1)));
        } else if (line.equals("ping")) {
            printSummary(testbed().fresh().join().summary());
        } else {
            console.result(
                    () -> new AnswerEvent(answer.event(), convert(answer.fields(), TestbedConsole::jsonValue)),
                    answer::text);
        }
    }

    private static Object jsonValue(Object field) {
        return switch (field) {
            case Integer _, Long _, Double _, Boolean _ -> field;
            case List<?> all -> all.stream().map(String::valueOf).toList();
            case Map<?, ?> all -> convert(all, String::valueOf);
            default -> field.toString();
        };
    }

    private static Map<String, Object> convert(Map<?, ?> fields, Function<Object, Object> conversion) {
        Map<String, Object> converted = new LinkedHashMap<>();
        fields.forEach((name, value) -> converted.put(name.toString(), conversion.apply(value)));
        return converted;
    }

    record AnswerEvent(String event, @Inline Map<String, Object> fields) implements JsonEvent {}
}
