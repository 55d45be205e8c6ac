package dev.starling.cli.ipfs;

import dev.starling.cli.dht.DhtJoinOptions;
import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.cli.profile.Configuration;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.netcheck.PublicNetworkCheck;
import dev.starling.internal.host.netcheck.StepResult;
import dev.starling.internal.host.platform.Platform;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.World;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code starling ipfs check}. */
@Command(
        header = "Check step by step whether this machine can use the IPFS network.",
        description = {
            "Tests DNS, the bootstrap nodes, the DHT, reachability, a relay and the delegated routers, with a temporary identity. Attach the"
                    + " output to a bug report; it may contain this machine's public IP address. Exits with 1 if a step fails.",
            "",
            "With --json one line {\"event\":\"step\",\"step\",\"status\",\"tookMs\",\"summary\",\"details\"} for each step, and then"
                    + " {\"event\":\"checked\",\"ok\",\"failed\",\"version\",\"platform\",\"bootstrap\"}."
        },
        footer = {
            "  starling ipfs check --bootstrap /dnsaddr/bootstrap.libp2p.io",
            "  starling ipfs check --json > report.jsonl"
        })
final class CheckCommand extends CliCommand {
    @Mixin
    private final DhtJoinOptions network = new DhtJoinOptions();

    @Option(
            names = "--delegated-router",
            paramLabel = "URL",
            order = 12,
            converter = FetchOptions.BaseUrl.class,
            description = "Delegated router to ask for the providers of the empty folder; may be repeated.")
    private List<URI> routers = new ArrayList<>();

    @Option(
            names = "--timeout",
            converter = Durations.class,
            paramLabel = "DURATION",
            order = 13,
            description = "Time limit of each step. Default: 40s.")
    private Duration timeout = Duration.ofSeconds(40);

    CheckCommand(Shell shell) {
        super(shell);
    }

    @Override
    public int run(Console console) {
        network.check(this, /* hasState= */ false);
        boolean otherNetwork = !configuration().provides("--bootstrap")
                && !network.bootstrap().contains(Multiaddr.parse(Configuration.PUBLIC_NETWORK));
        if (otherNetwork && configuration().providesForAllCommands("--delegated-router")) {
            // The profile's router belongs to the profile's network.
            routers.clear();
        }
        String version = BuildInfo.load().name();
        String platform = Platform.description() + ", Java " + Runtime.version();
        List<String> bootstrap =
                network.bootstrap().stream().map(Multiaddr::toString).toList();
        if (!console.json()) {
            console.out()
                    .lineNow("starling " + version + " on " + platform + "\nbootstrap: " + String.join(" ", bootstrap));
        }
        List<String> failed = runSteps(console).stream()
                .filter(result -> result.status() == StepResult.Status.FAILED)
                .map(result -> word(result.step()))
                .toList();
        console.result(
                () -> new CheckedEvent(failed.isEmpty(), failed, version, platform, bootstrap),
                () -> failed.isEmpty() ? "no step failed" : "failed steps: " + String.join(", ", failed));
        return failed.isEmpty() ? ExitCode.DONE : ExitCode.FAILED;
    }

    private List<StepResult> runSteps(Console console) {
        StopSignal stop = shell().handleSignals();
        PublicNetworkCheck.Target target = new PublicNetworkCheck.Target(
                network.bootstrap(),
                network.network(),
                routers,
                timeout,
                options -> PeerSettings.of(options).listenOnTcpAndQuic(network.listening(), console::note));
        try (World world = shell().worlds().open(problem -> stop.because(new CommandFailed(problem)));
                LinkDriver http = InternalWorld.of(world).newLinkDriver()) {
            return new PublicNetworkCheck(
                            world,
                            target,
                            result -> console.result(() -> json(result), () -> text(result, console.paint())),
                            stop::check)
                    .run(http);
        }
    }

    private static JsonEvent json(StepResult result) {
        return new StepEvent(
                word(result.step()),
                word(result.status()),
                result.took().toMillis(),
                result.summary(),
                result.details());
    }

    private static String text(StepResult result, TextStyle paint) {
        String status = String.format(Locale.ROOT, "%-8s", word(result.status()));
        StringBuilder text = new StringBuilder(
                switch (result.status()) {
                    case OK -> paint.good(status);
                    case FAILED -> paint.bad(status);
                    case WARNING -> paint.strong(status);
                    case SKIPPED -> paint.faint(status);
                });
        text.append(String.format(
                Locale.ROOT,
                "%-13s%5.1f s  %s",
                word(result.step()),
                result.took().toMillis() / 1000.0,
                TerminalText.inline(result.summary())));
        result.details().forEach(detail -> text.append("\n        ").append(paint.faint(TerminalText.inline(detail))));
        return text.toString();
    }

    private static String word(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    record CheckedEvent(boolean ok, List<String> failed, String version, String platform, List<String> bootstrap)
            implements JsonEvent {}

    record StepEvent(String step, String status, long tookMs, String summary, List<String> details)
            implements JsonEvent {}
}
