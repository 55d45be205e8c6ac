package dev.starling.study.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.nat.TraversalTargets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code starling simulate nat-aims}. */
@Command(
        header = "Compare NAT traversal, netcheck and relays with their expected results.",
        description = {
            "The round-trip time between any two hosts is 50 ms. Randomized cases run"
                    + " --runs times, the others once; --peers has no effect. The exit code is 1"
                    + " if a target is missed. See nat-mix for many homes, and nat-changes for router restarts.",
            "",
            "With --json each line is {\"event\":\"figure\",\"name\",\"value\",\"aim\",\"unit\",\"samples\",\"met\"}."
        },
        footer = {"  starling simulate nat-aims", "  starling simulate nat-aims --runs 500 --json"})
final class NatAimsSimulation extends Simulation {
    NatAimsSimulation(Shell shell) {
        super(shell, 2, 200);
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        noteFixedPeers(console);
        List<TraversalTargets.Figure> all = new ArrayList<>();
        TraversalTargets.run(firstSeed, runs, progress::at, figure -> {
            all.add(figure);
            console.result(() -> json(figure), () -> text(figure));
        });
        return all.stream().allMatch(TraversalTargets.Figure::met);
    }

    private static JsonEvent json(TraversalTargets.Figure figure) {
        return new FigureEvent(
                figure.name(), figure.value(), figure.aim(), figure.unit(), figure.samples(), figure.met());
    }

    private static String text(TraversalTargets.Figure figure) {
        return String.format(
                Locale.ROOT,
                "%-58s %6.1f %-2s in %4d runs; target %.0f%s",
                figure.what(),
                figure.value(),
                figure.unit(),
                figure.samples(),
                figure.aim(),
                figure.met() ? "" : ": MISSED");
    }

    /** Removes {@code --peers}, because there are always two. */
    @Override
    public void narrowHelp(CommandSpec whole) {
        super.narrowHelp(whole);
        whole.remove(whole.findOption("--peers"));
    }

    record FigureEvent(String name, double value, double aim, String unit, int samples, boolean met)
            implements JsonEvent {}
}
