package dev.starling.study.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.DocumentsExperiment;
import java.time.Duration;
import java.util.Locale;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code starling simulate documents}. */
@Command(
        header = "Test whether a shared document converges despite crashes and a partition.",
        description = "Random peers edit for one minute. The network splits in two after 10 s, and crashed peers"
                + " restart after 40 s. Prints how many peers end with the same content (equal), the words that"
                + " it lacks (missing), and the time from the last edit until all agree (togetherSeconds). The"
                + " exit code is 1 if the copies differ or a word is missing.",
        footer = "  starling simulate documents --peers 1000 --edits 1000 --loss 0.01 --seed 1")
final class DocumentsSimulation extends Simulation {
    @Option(
            names = "--edits",
            paramLabel = "N",
            description = "Total number of edits that random peers make to the document. Default: ${DEFAULT-VALUE}.")
    private int edits = 200;

    @Option(
            names = "--loss",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the packets (0 to 0.3) that are lost. Default: ${DEFAULT-VALUE}.")
    private double loss = 0.01;

    @Option(
            names = "--crashing",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "Fraction of the peers (0 to 0.9) that crash and restart. Default: ${DEFAULT-VALUE}.")
    private double crashing = 0.1;

    @Option(
            names = "--apart",
            paramLabel = "TIME",
            converter = Durations.class,
            description = "Simulated time for which the network is split in two, e.g. 20s. Default: 20s.")
    private Duration apart = Duration.ofSeconds(20);

    DocumentsSimulation(Shell shell) {
        super(shell, 50, 3);
    }

    @Override
    void checkSettings() {
        settings();
    }

    private DocumentsExperiment.Settings settings() {
        return new DocumentsExperiment.Settings(peers(), edits, loss, crashing, (int) apart.toSeconds());
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        DocumentsExperiment.Settings settings = settings();
        boolean right = true;
        for (int i = 0; i < runs; i++) {
            DocumentsExperiment.Run run = DocumentsExperiment.run(settings, firstSeed + i, progress::at);
            printRun(console, run);
            right &= run.isRight();
        }
        return right;
    }

    private static void printRun(Console console, DocumentsExperiment.Run run) {
        Supplier<JsonEvent> line = () -> new RunEvent(
                run.seed(),
                run.peers(),
                run.equal(),
                run.edits(),
                run.editors(),
                run.missing(),
                run.contradictions(),
                run.crashed(),
                run.togetherSeconds(),
                run.documentBytes(),
                run.events(),
                run.cpuSeconds(),
                run.traceHash());
        console.result(
                line,
                () -> String.format(
                        Locale.ROOT,
                        "seed %d: %,d of %,d peers have the same document %d s after the last of %,d edits"
                                + " by %,d of them, %,d crashed meanwhile; %,d"
                                + " words missing, %,d contradictions; %,d bytes, %,d events, %.1f s CPU; trace %s",
                        run.seed(),
                        run.equal(),
                        run.peers(),
                        run.togetherSeconds(),
                        run.edits(),
                        run.editors(),
                        run.crashed(),
                        run.missing(),
                        run.contradictions(),
                        run.documentBytes(),
                        run.events(),
                        run.cpuSeconds(),
                        run.traceHash()));
    }

    record RunEvent(
            long seed,
            int peers,
            int equal,
            int edits,
            int editors,
            int missing,
            int contradictions,
            int crashed,
            int togetherSeconds,
            int documentBytes,
            long events,
            double cpuSeconds,
            String traceHash)
            implements JsonEvent {}
}
