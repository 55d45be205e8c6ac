package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.compare.WorldComparison;
import dev.starling.testbed.compare.WorldRun;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntToDoubleFunction;

/** {@code starling testbed compare}. */
final class TestbedComparison {
    private static final int PUBLICATIONS = 60;

    private final Shell shell;
    private final Console console;

    TestbedComparison(Shell shell, Console console) {
        this.shell = shell;
        this.console = console;
    }

    int run(MainJob.Settings settings) {
        StopSignal stop = shell.handleSignals();
        Progress progress = new Progress(shell, console.json());
        try (World world = shell.worlds().open(console::note)) {
            WorldComparison comparison = WorldComparison.run(world, settings, PUBLICATIONS, (step, done, of) -> {
                stop.check();
                progress.at(step, done, of);
            });
            print("real", comparison.real());
            print("simulated", comparison.simulated());
            print(comparison);
            return comparison.holds() ? ExitCode.DONE : ExitCode.FAILED;
        } finally {
            progress.clear();
        }
    }

    private void print(String world, WorldRun run) {
        console.result(
                () -> new RunEvent(
                        world,
                        run.published(),
                        run.deliveries(),
                        ms(run.meanNs()),
                        each(percentile -> ms(run.delayNs(percentile / 100.0)))),
                () -> String.format(
                        Locale.ROOT,
                        "%-9s  %d published, %d delivered; ms from publication to delivery: mean %6.1f%s",
                        world,
                        run.published(),
                        run.deliveries(),
                        run.meanNs() / 1e6,
                        listed(percentile ->
                                String.format(Locale.ROOT, "%6.1f", run.delayNs(percentile / 100.0) / 1e6))));
    }

    private static double ms(double ns) {
        return Math.round(ns / 1e3) / 1e3;
    }

    private static Map<String, Double> each(IntToDoubleFunction value) {
        Map<String, Double> values = new LinkedHashMap<>();
        WorldComparison.PERCENTILES.forEach(
                percentile -> values.put("p" + percentile, value.applyAsDouble(percentile)));
        return values;
    }

    private static String listed(IntFunction<String> value) {
        StringBuilder list = new StringBuilder();
        WorldComparison.PERCENTILES.forEach(
                percentile -> list.append(", p").append(percentile).append(' ').append(value.apply(percentile)));
        return list.toString();
    }

    private void print(WorldComparison comparison) {
        console.result(
                () -> new SummaryEvent(
                        comparison.equalDeliveries(),
                        comparison.addedMsP50(),
                        comparison.addedMsP90(),
                        each(comparison::ratio),
                        comparison.farthestOff(),
                        WorldComparison.TOLERANCE,
                        comparison.holds()),
                () -> String.format(
                        Locale.ROOT,
                        "simulated/real%s\nDelay added by this machine to a message between two peers: median %.2f ms, p90 %.2f ms.\n"
                                + "%s: deliveries %s; the largest deviation of a percentile is %.1f %% (10 %% allowed)",
                        listed(percentile -> String.format(Locale.ROOT, "%.3f", comparison.ratio(percentile))),
                        comparison.addedMsP50(),
                        comparison.addedMsP90(),
                        comparison.holds()
                                ? console.paint().good("the worlds agree")
                                : console.paint().bad("the worlds differ"),
                        comparison.equalDeliveries() ? "are equal" : "differ",
                        comparison.farthestOff() * 100));
    }

    record RunEvent(String world, int published, long delivered, double delayMsMean, Map<String, Double> delayMs)
            implements JsonEvent {}

    record SummaryEvent(
            boolean equalDeliveries,
            double addedMsP50,
            double addedMsP90,
            Map<String, Double> ratio,
            double farthestOff,
            double tolerance,
            boolean holds)
            implements JsonEvent {}
}
