package dev.starling.cli.simulate;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.testbed.nat.NatChange;
import dev.starling.testbed.nat.NatPair.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code starling simulate nat-changes}. */
@Command(
        header = "How soon two at home talk again when a router restarts.",
        description = {
            "Both are behind NATs and talk without pause: by a stream over TCP or QUIC, or in a group of the Stream Relay Protocol (srp). After a"
                    + " minute the router of one forgets all flows (mappings), or is seen elsewhere, too (address), as a laptop in another network."
                    + " Tells the longest silence of all runs in milliseconds; the exit code is 1 where it is more than --within.",
            "",
            "With --json each line is {\"event\":\"change\",\"transport\",\"what\",\"side\",\"silenceMs\"}, the last one"
                    + " {\"event\":\"summary\",\"kind\",\"silenceMs\"}."
        },
        footer = {"  starling simulate nat-changes", "  starling simulate nat-changes --kind sym --runs 10"})
final class NatChangesSimulation extends Simulation {
    @Option(names = "--kind", paramLabel = "NAT", description = "Of both, as of nat-matrix. Default: ${DEFAULT-VALUE}.")
    private String kind = "prc";

    @Option(
            names = "--within",
            paramLabel = "MS",
            description = "The longest silence that is right. Default: ${DEFAULT-VALUE}.")
    private int withinMs = 2_000;

    NatChangesSimulation(Shell shell) {
        super(shell, 2, 1);
    }

    private record Row(Transport transport, NatChange.What what, String side, long silenceMs) {}

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        String nat = kind.toLowerCase(Locale.ROOT);
        if (withinMs < 1) {
            throw new IllegalArgumentException("--within takes 1 ms and more, not " + withinMs);
        }
        List<Row> rows = new ArrayList<>();
        for (Transport transport : Transport.values()) {
            for (NatChange.What what : NatChange.What.values()) {
                for (boolean asks : new boolean[] {true, false}) {
                    long longest = 0;
                    for (int i = 0; i < runs; i++) {
                        Duration silence =
                                NatChange.run(transport, what, asks, nat, Duration.ofMillis(25), firstSeed + i);
                        longest = Math.max(longest, silence.toMillis());
                    }
                    Row row = new Row(transport, what, asks ? "speaks" : "hears", longest);
                    rows.add(row);
                    tell(console, row);
                }
            }
        }
        long longest = rows.stream().mapToLong(Row::silenceMs).max().orElse(0);
        console.result(
                () -> JsonLine.event("summary").with("kind", nat).with("silenceMs", longest),
                () -> "never silent for longer than " + longest + " ms");
        return longest <= withinMs;
    }

    private static void tell(Console console, Row row) {
        String what = row.what().name().toLowerCase(Locale.ROOT);
        console.result(
                () -> JsonLine.event("change")
                        .with("transport", row.transport().word())
                        .with("what", what)
                        .with("side", row.side())
                        .with("silenceMs", row.silenceMs()),
                () -> String.format(
                        Locale.ROOT,
                        "%-5s %-9s of who %-7s %6d ms",
                        row.transport().word(),
                        what,
                        row.side(),
                        row.silenceMs()));
    }

    /** There are always two. */
    @Override
    public void narrow(CommandSpec whole) {
        super.narrow(whole);
        whole.remove(whole.findOption("--peers"));
    }
}
