package dev.starling.cli.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.nat.NatAims;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

/** {@code starling simulate nat-aims}. */
@Command(
        header = "What traversal, netcheck and relays reach, each beside its aim.",
        description = {
            "With 50 ms to and fro between any two hosts. Pairs in which chance has a part are run --runs times, the others once; the exit code is 1"
                    + " where an aim is missed. nat-mix and nat-changes have the figures of many homes and of routers that restart.",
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
        List<NatAims.Figure> all = new ArrayList<>();
        NatAims.run(firstSeed, runs, progress, figure -> {
            progress.clear();
            all.add(figure);
            console.result(() -> json(figure), () -> text(figure));
        });
        return all.stream().allMatch(NatAims.Figure::met);
    }

    private static JsonLine json(NatAims.Figure figure) {
        return JsonLine.event("figure")
                .with("name", figure.name())
                .with("value", figure.value())
                .with("aim", figure.aim())
                .with("unit", figure.unit())
                .with("samples", figure.samples())
                .with("met", figure.met());
    }

    private static String text(NatAims.Figure figure) {
        return String.format(
                Locale.ROOT,
                "%-58s %6.1f %-2s of %4d runs; aim %.0f%s",
                figure.what(),
                figure.value(),
                figure.unit(),
                figure.samples(),
                figure.aim(),
                figure.met() ? "" : ": MISSED");
    }

    /** There are always two. */
    @Override
    public void narrow(CommandSpec whole) {
        super.narrow(whole);
        whole.remove(whole.findOption("--peers"));
    }
}
