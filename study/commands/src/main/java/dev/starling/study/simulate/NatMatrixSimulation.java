package dev.starling.study.simulate;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.OutputFile;
import dev.starling.testbed.nat.NatHeatMap;
import dev.starling.testbed.nat.NatMatrix;
import dev.starling.testbed.nat.NatPairExperiment;
import dev.starling.testbed.nat.NatPairExperiment.Transport;
import dev.starling.testbed.nat.NatRouter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code starling simulate nat-matrix}. */
@Command(
        header = "Test connectivity between two peers for every pair of NAT types.",
        description = {
            "Each test has two peers, so --peers has no effect. Both peers know only one public"
                    + " peer. Each cell shows the milliseconds until a direct connection, or relay, or none."
                    + " For srp the time includes the caller's NAT detection. The exit code is 1 if a pair cannot communicate at all.",
            "",
            "With --json each pair is {\"event\":\"pair\",\"transport\",\"caller\",\"called\",\"connected\",\"direct\",\"connectedMs\","
                    + "\"directMs\",\"directMsP95\",\"method\",\"probesMax\"}, the last line {\"event\":\"summary\",\"transport\",\"pairs\",\"connected\",\"direct\"}."
        },
        footer = {
            "  starling simulate nat-matrix",
            "  starling simulate nat-matrix --transport srp --kinds prc,sym,symblk --runs 20 --svg who.svg"
        })
final class NatMatrixSimulation extends Simulation {
    private static final int LATENCY_MS_MAX = 5_000;

    @Option(
            names = "--transport",
            paramLabel = "NAME",
            description =
                    "Transport to test: tcp (libp2p over TCP), quic (libp2p over both QUIC and TCP) or srp (the Stream Relay Protocol over UDP)."
                            + " Default: ${DEFAULT-VALUE}.")
    private String transport = "tcp";

    @Option(
            names = "--kinds",
            paramLabel = "LIST",
            split = ",",
            description = "Comma-separated NAT types: open (no NAT), full (full cone), arc"
                    + " (address-restricted), prc (port-restricted), prch (prc with hairpinning),"
                    + " prcr (prc with random ports), cgneim (carrier-grade), sym (symmetric), symblk"
                    + " (sym with a port block), symseq (sym with sequential ports), adm (a port"
                    + " per remote address), fw6 (firewall only), prc+prc and prc+sym (two NATs in"
                    + " series), tcponly (no UDP), tcp443 (only TCP ports 80 and 443). Default: all.")
    private List<String> names = List.of();

    @Option(
            names = "--latency",
            paramLabel = "MS",
            description = "One-way latency between any two hosts, in milliseconds. Default: ${DEFAULT-VALUE}.")
    private int latencyMs = 25;

    @Option(names = "--svg", paramLabel = "FILE", description = "Write the matrix to FILE as an SVG heat map.")
    private @Nullable Path svg;

    NatMatrixSimulation(Shell shell) {
        super(shell, 2, 1);
    }

    @Override
    void checkSettings() {
        if (latencyMs < 0 || latencyMs > LATENCY_MS_MAX) {
            throw new IllegalArgumentException("--latency takes 0 to " + LATENCY_MS_MAX + " ms, not " + latencyMs);
        }
        transport();
        kinds();
    }

    @Override
    boolean run(Console console, Progress progress, long firstSeed, int runs) {
        noteFixedPeers(console);
        checkSettings();
        NatMatrix matrix =
                NatMatrix.run(transport(), kinds(), Duration.ofMillis(latencyMs), firstSeed, runs, progress::at);
        if (svg != null) {
            draw(svg, matrix);
        }
        if (console.json()) {
            matrix.cells().forEach(cell -> console.result(() -> pair(matrix, cell), () -> ""));
        }
        console.result(
                () -> new SummaryEvent(
                        matrix.transport().word(), matrix.cells().size(), matrix.connected(), matrix.direct()),
                () -> table(matrix));
        return matrix.connected() == 1;
    }

    private Transport transport() {
        return Arrays.stream(Transport.values())
                .filter(one -> one.word().equals(transport))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("--transport takes tcp, quic or srp, not \"" + transport + "\""));
    }

    private List<NatRouter> kinds() {
        List<NatRouter> all = new ArrayList<>();
        for (String name : names) {
            NatRouter kind = NatRouter.parse(name.strip().toLowerCase(Locale.ROOT))
                    .orElseThrow(() -> new IllegalArgumentException(
                            "--kinds: unknown NAT type \"" + name + "\"; use one of " + NatRouter.words()));
            if (!all.contains(kind)) {
                all.add(kind);
            }
        }
        return all.isEmpty() ? NatRouter.ALL : all;
    }

    private static void draw(Path file, NatMatrix matrix) {
        try {
            OutputFile.replace(file, NatHeatMap.svg(matrix).getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new CommandFailed("cannot write " + file + ": " + FileProblems.text(e));
        }
    }

    private static JsonEvent pair(NatMatrix matrix, NatMatrix.Cell cell) {
        return new PairEvent(
                matrix.transport().word(),
                cell.caller().word(),
                cell.called().word(),
                cell.connected(),
                cell.direct(),
                millis(cell.connectedAfter()),
                millis(cell.directAfter()),
                millis(cell.directMostlyAfter()),
                cell.way(),
                cell.runs().stream()
                        .mapToInt(NatPairExperiment.Outcome::probes)
                        .max()
                        .orElse(0));
    }

    private static @Nullable Long millis(Optional<Duration> time) {
        return time.map(Duration::toMillis).orElse(null);
    }

    private static String table(NatMatrix matrix) {
        StringBuilder out = new StringBuilder(String.format(Locale.ROOT, "%-9s", "from \\ to"));
        matrix.kinds().forEach(kind -> out.append(String.format(Locale.ROOT, "%9s", kind.word())));
        for (NatRouter caller : matrix.kinds()) {
            out.append(String.format(Locale.ROOT, "\n%-9s", caller.word()));
            matrix.kinds()
                    .forEach(called -> out.append(
                            String.format(Locale.ROOT, "%9s", NatHeatMap.label(matrix.cell(caller, called)))));
        }
        return out.append(String.format(
                        Locale.ROOT,
                        "\n%.1f%% of the pairs connected, %.1f%% directly; a number is the time in ms until the direct connection",
                        100 * matrix.connected(),
                        100 * matrix.direct()))
                .toString();
    }

    /** Removes {@code --peers}, because there are always two. */
    @Override
    public void narrowHelp(CommandSpec whole) {
        super.narrowHelp(whole);
        whole.remove(whole.findOption("--peers"));
    }

    record SummaryEvent(String transport, int pairs, double connected, double direct) implements JsonEvent {}

    record PairEvent(
            String transport,
            String caller,
            String called,
            double connected,
            double direct,
            @Nullable Long connectedMs,
            @Nullable Long directMs,
            @Nullable Long directMsP95,
            String method,
            int probesMax)
            implements JsonEvent {}
}
