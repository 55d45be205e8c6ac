package dev.starling.study.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.nat.NatPairExperiment.Transport;
import dev.starling.testbed.nat.NatRebindingExperiment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code starling simulate nat-changes}. */
@Command(
        header = "Measure how fast two peers behind NATs recover from a router restart.",
        description = {
            "Two peers (--peers has no effect) exchange data continuously over TCP,"
                    + " QUIC or the Stream Relay Protocol (srp). After a minute, one router loses"
                    + " its mappings (mappings), or also gets a new public address (address)."
                    + " Prints the longest interruption in milliseconds; the exit code is 1 if it exceeds --within.",
            "",
            "With --json each line is {\"event\":\"change\",\"transport\",\"what\",\"side\",\"silenceMs\"}, the last one"
                    + " {\"event\":\"summary\",\"kind\",\"silenceMs\"}."
        },
        footer = {"  starling simulate nat-changes", "  starling simulate nat-changes --kind sym --runs 10"})
final class NatChangesSimulation extends Simulation {
    @Option(
            names = "--kind",
            paramLabel = "NAT",
            description = "NAT type of both peers, such as prc (port-restricted) or sym (symmetric);"
                    + " 'starling simulate nat-matrix --help' lists all. Default: ${DEFAULT-VALUE}.")
    private String kind = "prc";

    @Option(
            names = "--within",
            paramLabel = "MS",
            description = "Longest acceptable interruption, in milliseconds; a"
                    + " longer one gives exit code 1. Default: ${DEFAULT-VALUE}.")
    private int withinMs = 2_000;

    NatChangesSimulation(Shell shell) {
        super(shell, 2, 1);
    }

    private record Row(Transport transport, NatRebindingExperiment.Change what, String side, long silenceMs) {}

    @Override
    void checkSettings() {
        if (withinMs < 1) {
            throw new IllegalArgumentException("--within must be at least 1 ms, not " + withinMs);
        }
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        noteFixedPeers(console);
        String nat = kind.toLowerCase(Locale.ROOT);
        checkSettings();
        List<Row> rows = new ArrayList<>();
        for (Transport transport : Transport.values()) {
            for (NatRebindingExperiment.Change what : NatRebindingExperiment.Change.values()) {
                for (boolean asks : new boolean[] {true, false}) {
                    long longest = 0;
                    for (int i = 0; i < runs; i++) {
                        Duration silence = NatRebindingExperiment.run(
                                transport, what, asks, nat, Duration.ofMillis(25), firstSeed + i);
                        longest = Math.max(longest, silence.toMillis());
                    }
                    Row row = new Row(transport, what, asks ? "speaks" : "hears", longest);
                    rows.add(row);
                    printRow(console, row);
                }
            }
        }
        long longest = rows.stream().mapToLong(Row::silenceMs).max().orElse(0);
        console.result(() -> new SummaryEvent(nat, longest), () -> "longest interruption: " + longest + " ms");
        return longest <= withinMs;
    }

    private static void printRow(Console console, Row row) {
        String what = row.what().name().toLowerCase(Locale.ROOT);
        console.result(
                () -> new ChangeEvent(row.transport().word(), what, row.side(), row.silenceMs()),
                () -> String.format(
                        Locale.ROOT,
                        "%-5s %-19s %-17s interrupted for %6d ms",
                        row.transport().word(),
                        row.side().equals("speaks") ? "requester's router" : "responder's router",
                        what.equals("address") ? "changes address:" : "loses mappings:",
                        row.silenceMs()));
    }

    /** Removes {@code --peers}, because there are always two. */
    @Override
    public void narrowHelp(CommandSpec whole) {
        super.narrowHelp(whole);
        whole.remove(whole.findOption("--peers"));
    }

    record SummaryEvent(String kind, long silenceMs) implements JsonEvent {}

    record ChangeEvent(String transport, String what, String side, long silenceMs) implements JsonEvent {}
}
