package dev.starling.lab.nat;

import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Survey;
import dev.starling.lab.nat.NatPairExperiment.Transport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reports a {@link NatMatrix}. */
public final class NatMatrixSurvey extends Simulation implements Survey {
    private static final About ABOUT = new About(
            "Test connectivity between two peers for every pair of NAT types.",
            """
            Both peers know only one public peer. Each cell shows the milliseconds until a direct connection, or relay, or none. \
            For srp the time includes the caller's NAT detection. The exit code is 1 if a pair cannot communicate at all.

            With --json each pair is {"event":"pair","transport","caller","called","connected","direct","connectedMs","directMs",\
            "directMsP95","method","probesMax"}, the last line {"event":"summary","transport","pairs","connected","direct"}.
            """,
            List.of("", "--transport srp --kinds prc,sym,symblk --runs 20 --svg who.svg"),
            "");

    private final Transport transport = parameters
            .choice("--transport", Transport.TCP)
            .help(
                    "Transport to test: tcp (libp2p over TCP), quic (libp2p over both QUIC and TCP) or srp (the Stream Relay Protocol over UDP).");
    private final List<NatRouter> kinds = parameters
            .of("--kinds", NatRouter.SYNTAX.list(), NatRouter.words(","))
            .defaultMeans("all")
            .help(
                    "Comma-separated NAT types: open (no NAT), full (full cone), arc (address-restricted), prc (port-restricted),"
                            + " prch (prc with hairpinning), prcr (prc with random ports), cgneim (carrier-grade), sym (symmetric),"
                            + " symblk (sym with a port block), symseq (sym with sequential ports), adm (a port per remote address),"
                            + " fw6 (firewall only), prc+prc and prc+sym (two NATs in series), tcponly (no UDP), tcp443 (only TCP"
                            + " ports 80 and 443).");
    private final int latencyMs = parameters
            .integer("--latency", 25)
            .between(0, 5000)
            .help("One-way latency between any two hosts, in milliseconds.");
    private final String svg = parameters.file("--svg", "").help("Write the matrix to FILE as an SVG heat map.");

    public NatMatrixSurvey(Parameters parameters) {
        super(parameters, ABOUT);
    }

    @Override
    public int defaultRuns() {
        return 1;
    }

    @Override
    public boolean run(long firstSeed, int runs, Report report) {
        NatMatrix matrix = NatMatrix.run(transport, kinds, Duration.ofMillis(latencyMs), firstSeed, runs, report);
        if (!svg.isEmpty()) {
            report.write(Path.of(svg), NatHeatMap.svg(matrix));
        }
        matrix.cells().forEach(cell -> report.row("pair", pair(cell), ""));
        report.row(
                "summary",
                new Total(transport.word(), matrix.cells().size(), matrix.connected(), matrix.direct()),
                table(matrix));
        return matrix.connected() == 1;
    }

    private Pair pair(NatMatrix.Cell cell) {
        return new Pair(
                transport.word(),
                cell.caller().word(),
                cell.called().word(),
                cell.connected(),
                cell.direct(),
                millis(cell.connectedAfter()),
                millis(cell.directAfter()),
                millis(cell.directMostlyAfter()),
                cell.way(),
                cell.runs().stream()
                        .mapToInt(NatPairExperiment.Result::probes)
                        .max()
                        .orElse(0));
    }

    private static @Nullable Long millis(Optional<Duration> time) {
        return time.map(Duration::toMillis).orElse(null);
    }

    private String table(NatMatrix matrix) {
        StringBuilder out = new StringBuilder("from \\ to");
        kinds.forEach(kind -> out.append(String.format(Locale.ROOT, "%9s", kind.word())));
        for (NatRouter caller : kinds) {
            out.append(String.format(Locale.ROOT, "\n%-9s", caller.word()));
            for (NatRouter called : kinds) {
                out.append(String.format(Locale.ROOT, "%9s", NatHeatMap.label(matrix.cell(caller, called))));
            }
        }
        return out
                + String.format(
                        Locale.ROOT,
                        "\n%.1f%% of the pairs connected, %.1f%% directly; a number is the time in ms until the direct connection",
                        100 * matrix.connected(),
                        100 * matrix.direct());
    }

    private record Pair(
            String transport,
            String caller,
            String called,
            double connected,
            double direct,
            @Nullable Long connectedMs,
            @Nullable Long directMs,
            @Nullable Long directMsP95,
            String method,
            int probesMax) {}

    private record Total(String transport, int pairs, double connected, double direct) {}
}
