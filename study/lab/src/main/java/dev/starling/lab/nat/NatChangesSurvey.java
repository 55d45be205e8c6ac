package dev.starling.lab.nat;

import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Survey;
import dev.starling.lab.experiment.Syntax;
import dev.starling.lab.nat.NatPairExperiment.Transport;
import dev.starling.lab.nat.NatRebindingExperiment.Change;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.LongStream;

/** Reports the longest outage of {@link NatRebindingExperiment} for each transport, kind of change and side. */
public final class NatChangesSurvey extends Simulation implements Survey {
    private static final About ABOUT = new About(
            "Measure how fast two peers behind NATs recover from a router restart.",
            """
            Two peers exchange data continuously over TCP, QUIC or the Stream Relay Protocol (srp). After a minute, one router loses \
            its mappings (mappings), or also gets a new public address (address). Prints the longest interruption in milliseconds.

            With --json each line is {"event":"change","transport","what","side","silenceMs"}, the last one \
            {"event":"summary","kind","silenceMs"}.
            """,
            List.of("", "--kind sym --runs 10"),
            "");
    private static final Duration LATENCY = Duration.ofMillis(25);

    private final NatRouter kind = parameters
            .of("--kind", NatRouter.SYNTAX, "prc")
            .help(
                    "NAT type of both peers, such as prc (port-restricted) or sym (symmetric); 'starling simulate nat-matrix --help' lists all.");
    private final int withinMs = parameters
            .integer("--within", 2000)
            .atLeast(1)
            .help("Longest acceptable interruption, in milliseconds; a longer one gives exit code 1.");

    public NatChangesSurvey(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public int defaultRuns() {
        return 1;
    }

    @Override
    public boolean run(long firstSeed, int runs, Report report) {
        long longest = 0;
        for (Transport transport : Transport.values()) {
            for (Change what : Change.values()) {
                for (boolean asks : new boolean[] {true, false}) {
                    long silenceMs = LongStream.range(0, runs)
                            .map(i -> NatRebindingExperiment.run(transport, what, asks, kind, LATENCY, firstSeed + i)
                                    .toMillis())
                            .max()
                            .orElseThrow();
                    longest = Math.max(longest, silenceMs);
                    report.row(
                            "change",
                            new Outage(transport.word(), Syntax.text(what), asks ? "speaks" : "hears", silenceMs),
                            String.format(
                                    Locale.ROOT,
                                    "%-5s %-19s %-17s interrupted for %6d ms",
                                    transport.word(),
                                    asks ? "requester's router" : "responder's router",
                                    what == Change.ADDRESS ? "changes address:" : "loses mappings:",
                                    silenceMs));
                }
            }
        }
        report.row("summary", new Longest(kind.word(), longest), "longest interruption: " + longest + " ms");
        return longest <= withinMs;
    }

    private record Outage(String transport, String what, String side, long silenceMs) {}

    private record Longest(String kind, long silenceMs) {}
}
