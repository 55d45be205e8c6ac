package dev.starling.cli.host;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.PeerLookupOptions;
import dev.starling.cli.session.RunningUp;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.host.ControlClient;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.DoubleStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling ping}. */
@Command(
        header = "Measure the round-trip time to a libp2p host.",
        description = {
            "Connects and sends 32 random bytes per ping, which the host echoes. Exits with 0 if every ping"
                    + " was answered, otherwise with 1. Ctrl-C prints the summary so far. For a contact, it measures"
                    + " the connection of 'starling up' if that runs.",
            "",
            "With --json each answer is {\"event\":\"pong\",\"seq\",\"rttMs\"}, a ping without answer"
                    + " {\"event\":\"lost\",\"seq\",\"reason\"}, and the last line {\"event\":\"summary\",\"peerId\",\"sent\","
                    + "\"received\",\"minMs\",\"meanMs\",\"maxMs\",\"connectMs\",\"path\",\"method\",\"relayedMs\",\"directMs\"}:"
                    + " path is direct or relayed, method is dialed, tcp-open, punched, sprayed, mapped or relayed (then"
                    + " with whyRelayed, where known); relayedMs and directMs are the times to establish each path."
        },
        footer = {
            "  starling ping /ip4/127.0.0.1/tcp/4001",
            "  starling ping /dns4/localhost/tcp/4001",
            "  starling ping 12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq --bootstrap /ip4/192.0.2.7/tcp/9001",
            "  starling ping /ip4/127.0.0.1/tcp/4002/ws -n 100 --interval 10ms --json"
        })
public final class PingCommand extends CliCommand {
    @Parameters(
            arity = "0..1",
            paramLabel = "PEER",
            converter = NamedPeer.Converter.class,
            description =
                    "The host to ping: its multiaddr, a name from 'starling contacts', a ticket from 'starling id', or its peer id (which needs --bootstrap).")
    private @Nullable NamedPeer address;

    @Range(min = 1)
    @Option(
            names = {"-n", "-c", "--count"},
            paramLabel = "N",
            order = 10,
            description = "Number of pings to send. Default: 5.")
    private int count = 5;

    @Option(
            names = "--interval",
            paramLabel = "TIME",
            order = 11,
            converter = Durations.class,
            description = "Time between pings, e.g. 200ms or 1s. Default: 1s.")
    private Duration interval = Duration.ofSeconds(1);

    @Mixin
    private final PeerLookupOptions meeting = new PeerLookupOptions();

    @Mixin
    private final HostSettings settings = new HostSettings().as(IdentityUse.CLIENT);

    public PingCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void checkValues() {
        settings.check(this);
    }

    @Override
    public int run(Console console) {
        checkValues();
        NamedPeer peer = address;
        Optional<ControlClient> up =
                peer == null ? Optional.empty() : RunningUp.forContact(this, settings, peer, console);
        if (peer != null && up.isPresent()) {
            return runThrough(up.get(), peer, console);
        }
        Multiaddr to = meeting.required(peer, this);
        try (HostSession session = meeting.open(shell(), console, settings, to)) {
            PathWatch paths = new PathWatch(session, console);
            return measure(
                    new OwnPingPath(session, paths, paths.first(session.connect(to, settings)), settings.timeout),
                    session.stop(),
                    console);
        }
    }

    private int runThrough(ControlClient up, NamedPeer peer, Console console) {
        StopSignal stop = shell().handleSignals();
        try (up) {
            Ticket contact = peer.ticket().orElseGet(() -> Ticket.parse(peer.label()));
            return measure(new SharedPingPath(up, contact, settings, stop, console), stop, console);
        } catch (PeerException e) {
            throw new CommandFailed(peer.offline(e).orElse(String.valueOf(e.getMessage())));
        }
    }

    private int measure(PingPath path, StopSignal stop, Console console) {
        Tally tally = new Tally();
        try {
            String broken = pings(path, stop, tally, console);
            summary(path, tally, console);
            if (broken != null) {
                throw new CommandFailed(broken);
            }
        } catch (StopSignal.Stopped e) {
            summary(path, tally, console);
            throw e;
        }
        return tally.rttsMs.size() == tally.sent ? ExitCode.DONE : ExitCode.FAILED;
    }

    /** The results of the pings so far. */
    private static final class Tally {
        private final List<Double> rttsMs = new ArrayList<>();
        private int sent;

        DoubleStream rtts() {
            return rttsMs.stream().mapToDouble(Double::doubleValue);
        }
    }

    /** Sends the pings. Returns null, or the reason why it stopped early. */
    private @Nullable String pings(PingPath path, StopSignal stop, Tally tally, Console console) {
        Duration next = Duration.ofNanos(System.nanoTime());
        while (true) {
            tally.sent++;
            try {
                ping(path, tally, console);
            } catch (PeerException e) {
                String reason = String.valueOf(e.getMessage());
                lost(tally.sent, reason, console);
                if (e.code() == PeerException.Code.PROTOCOL || !path.isOpen()) {
                    return reason;
                }
            }
            if (tally.sent == count) {
                return null;
            }
            next = next.plus(interval);
            Duration left = next.minus(Duration.ofNanos(System.nanoTime()));
            stop.within(left.isNegative() ? Duration.ZERO : left);
            stop.check();
        }
    }

    private static void ping(PingPath path, Tally tally, Console console) {
        int sequence = tally.sent;
        double rttMs = ms(path.ping());
        tally.rttsMs.add(rttMs);
        console.result(
                () -> new PongEvent(sequence, rttMs),
                () -> String.format(Locale.ROOT, "pong %d from %s: %.3f ms", sequence, path.remote(), rttMs));
    }

    private static void lost(int sequence, String reason, Console console) {
        console.result(
                () -> new LostEvent(sequence, reason),
                () -> console.paint().bad("lost " + sequence + ": ") + TerminalText.inline(reason));
    }

    private static void summary(PingPath path, Tally tally, Console console) {
        double min = tally.rtts().min().orElse(Double.NaN);
        double mean = tally.rtts().average().orElse(Double.NaN);
        double max = tally.rtts().max().orElse(Double.NaN);
        int received = tally.rttsMs.size();
        console.result(
                () -> new SummaryEvent(
                        path.remote().toString(),
                        tally.sent,
                        received,
                        min,
                        mean,
                        max,
                        ms(path.connectTime()),
                        path.fields()),
                () -> received + " of " + tally.sent + " answered"
                        + (received == 0
                                ? ""
                                : String.format(Locale.ROOT, ", min/mean/max %.3f/%.3f/%.3f ms", min, mean, max))
                        + ", " + console.withOptions(path.text()));
    }

    static double ms(Duration time) {
        return time.toNanos() / (double) MS;
    }

    record PongEvent(int seq, double rttMs) implements JsonEvent {}

    record LostEvent(int seq, String reason) implements JsonEvent {}

    record SummaryEvent(
            String peerId,
            int sent,
            int received,
            double minMs,
            double meanMs,
            double maxMs,
            double connectMs,
            @Inline PingPath.Fields path)
            implements JsonEvent {}
}
