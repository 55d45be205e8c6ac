package dev.starling.study.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.nat.NatMeshExperiment;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate nat-mix}. */
@Command(
        header = "Connect many peers behind mixed NAT types to each other at once.",
        description = {
            "The peers know only one relay. Prints how many pairs are connected a minute later, and how many directly;"
                    + " the exit code is 1 if a pair is not connected.",
            "",
            "With --json each run is {\"event\":\"run\",\"seed\",\"pairs\",\"connected\",\"direct\",\"connectedMs\"}."
        },
        footer = {"  starling simulate nat-mix", "  starling simulate nat-mix --peers 20 --hard 0.5 --runs 3"})
final class NatMixSimulation extends Simulation {
    @Option(
            names = "--hard",
            paramLabel = "SHARE",
            description = "Fraction of the peers (0 to 1) behind symmetric NATs; the others are behind"
                    + " port-restricted NATs, like most home routers. Default: ${DEFAULT-VALUE}.")
    private double hard = 0.3;

    NatMixSimulation(Shell shell) {
        super(shell, 50, 1);
    }

    @Override
    void checkSettings() {
        if (peers() < 2 || peers() > NatMeshExperiment.HOMES_MAX) {
            throw new IllegalArgumentException(
                    "--peers takes 2 to " + NatMeshExperiment.HOMES_MAX + ", not " + peers());
        }
        if (!(hard >= 0 && hard <= 1)) {
            throw new IllegalArgumentException("--hard takes a fraction from 0 to 1, not " + hard);
        }
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        checkSettings();
        boolean allConnected = true;
        for (int i = 0; i < runs; i++) {
            long seed = firstSeed + i;
            NatMeshExperiment mix = NatMeshExperiment.run(peers(), hard, seed, progress::at);
            console.result(() -> json(seed, mix), () -> text(seed, mix));
            allConnected &= mix.connected() == mix.pairs();
        }
        return allConnected;
    }

    private static JsonEvent json(long seed, NatMeshExperiment mix) {
        return new RunEvent(
                seed,
                mix.pairs(),
                mix.connected(),
                mix.direct(),
                mix.connectedAfter().map(Duration::toMillis).orElse(null));
    }

    private static String text(long seed, NatMeshExperiment mix) {
        return String.format(
                Locale.ROOT,
                "seed %d: %d of %d pairs connected%s, %.1f%% directly",
                seed,
                mix.connected(),
                mix.pairs(),
                mix.connectedAfter()
                        .map(after -> " within " + after.toSeconds() + " s")
                        .orElse(""),
                100.0 * mix.direct() / mix.pairs());
    }

    record RunEvent(
            long seed,
            int pairs,
            int connected,
            int direct,
            @Nullable Long connectedMs) implements JsonEvent {}
}
