package dev.starling.cli.session;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.StopSignal;
import dev.starling.peer.DrainReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import picocli.CommandLine.Option;

/** The graceful shutdown of a long-running command on SIGTERM, and its option. */
public final class DrainOptions {
    /** A drain that takes longer than this is announced. */
    private static final Duration NOTE_AFTER = Duration.ofMillis(500);

    /** The default leaves time to exit within the 10 seconds of {@code docker stop}. */
    @Option(
            names = "--drain-timeout",
            paramLabel = "TIME",
            converter = Durations.OrZero.class,
            order = 90,
            description = "How long open connections and requests may continue after SIGTERM. Default: 5s.")
    private Duration timeout = Duration.ofSeconds(5);

    public DrainOptions() {}

    public Duration timeout() {
        return timeout;
    }

    /**
     * Drains all parts of a command at once, and reports what they have cut off. A further signal ends the wait.
     *
     * @param parts the {@code drain} methods of worlds or services
     */
    public void drain(StopSignal stop, Console console, List<Function<Duration, DrainReport>> parts) {
        stop.onNextSignal(() -> {
            // These calls only bring the deadline forward. The first ones return the reports.
            var _ = start(parts, Duration.ZERO);
        });
        DrainReport report;
        try {
            CompletableFuture<DrainReport> all = start(parts, timeout);
            boolean quick = all.handle((_, _) -> true)
                    .completeOnTimeout(false, NOTE_AFTER.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
            if (!quick && timeout.isPositive()) {
                console.note("waiting up to " + Durations.text(timeout)
                        + " for open connections and requests; a second signal ends the wait");
            }
            report = all.join();
        } finally {
            stop.onNextSignal(null);
        }
        if (!report.isClean()) {
            print(report, console);
        }
    }

    /** Runs a task that ends with a drain, and meanwhile repeats a poll on another thread, so that access can be withdrawn while connections are open. */
    public static void whilePolling(Duration interval, Runnable poll, Runnable drain) {
        StopSignal drained = new StopSignal();
        Thread.ofVirtual().name("access").start(() -> {
            while (!drained.within(interval)) {
                poll.run();
            }
        });
        try {
            drain.run();
        } finally {
            drained.with(ExitCode.DONE);
        }
    }

    private static CompletableFuture<DrainReport> start(List<Function<Duration, DrainReport>> parts, Duration limit) {
        CompletableFuture<DrainReport> all = CompletableFuture.completedFuture(DrainReport.CLEAN);
        for (Function<Duration, DrainReport> part : parts) {
            CompletableFuture<DrainReport> report = new CompletableFuture<>();
            Thread.ofVirtual()
                    .name("drain")
                    .uncaughtExceptionHandler((_, failure) -> report.completeExceptionally(failure))
                    .start(() -> report.complete(part.apply(limit)));
            all = all.thenCombine(report, DrainReport::plus);
        }
        return all;
    }

    private static void print(DrainReport report, Console console) {
        console.note("at shutdown, " + report);
        if (console.json()) {
            List<Operation> operations = report.cutOff().stream()
                    .map(work -> new Operation(
                            work.protocol(), work.outbound(), work.remote().map(Object::toString)))
                    .toList();
            console.out().lineNow(new CutOffEvent(operations, report.undeliveredBytes()));
        }
    }

    record CutOffEvent(List<Operation> operations, long undeliveredBytes) implements JsonEvent {}

    record Operation(String protocol, boolean outbound, Optional<String> peer) {}
}
