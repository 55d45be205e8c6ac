package dev.starling.cli.tunnel;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.session.ListeningHost;
import dev.starling.cli.session.ProfileSession;
import dev.starling.cli.session.ProfileStatusFields;
import dev.starling.cli.session.ReachabilityReport;
import dev.starling.cli.session.TunnelHostOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.host.Registration;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** One run of {@code expose}. It reports which process answers for its tunnels, and whether the peer can be reached. */
final class ExposeRun implements ProfileSession.Listener, AutoCloseable {
    private final Console console;
    private final TunnelHostOptions network;
    private final ProfileSession session;

    /** The reports that wait for the event {@code listening}, which is the first line, or null after it. */
    private @Nullable List<Runnable> deferred = new ArrayList<>();

    private Optional<RunningCommand> delegate = Optional.empty();
    private boolean hosting;
    private Registration status = () -> {};

    ExposeRun(Console console, TunnelHostOptions network, ProfileSession session) {
        this.console = console;
        this.network = network;
        this.session = session;
    }

    /** Starts the tunnels and prints the {@code listening} event. */
    Map<TunnelDeclaration, Subscription> start(List<TunnelDeclaration> tunnels, Optional<Duration> resumeTimeout) {
        session.listen(this);
        Map<TunnelDeclaration, Subscription> started = new LinkedHashMap<>();
        for (TunnelDeclaration tunnel : tunnels) {
            try {
                started.put(tunnel, offer(tunnel, resumeTimeout));
            } catch (PeerException e) {
                throw e.code() == PeerException.Code.UNSUPPORTED ? nameInUse(tunnel, e) : e;
            }
        }
        print(tunnels);
        session.log().beVerbose();
        releaseReports();
        return started;
    }

    Subscription offer(TunnelDeclaration tunnel, Optional<Duration> resumeTimeout) {
        return session.offer(host -> host.expose(tunnel, resumeTimeout, session.log()));
    }

    private synchronized RuntimeException nameInUse(TunnelDeclaration tunnel, PeerException cause) {
        return delegate.<RuntimeException>map(host -> new CommandFailed(host.command()
                        + " already exposes a service named " + tunnel.name()
                        + ", for itself or for another command; end that service, or choose another --name"))
                .orElse(cause);
    }

    private void print(List<TunnelDeclaration> tunnels) {
        Optional<ListeningHost> own = session.ownHosts().stream().findFirst();
        List<Multiaddr> addresses = own.map(host -> host.peer().addresses()).orElseGet(this::addressesOfDelegate);
        Ticket ticket = own.map(ListeningHost::ticket)
                .orElseGet(() -> Ticket.of(
                        session.peerId(), network.bootstrap().isEmpty() ? addresses : List.of(), network.bootstrap()));
        console.result(
                () -> TunnelLines.listening(
                        ticket,
                        addresses,
                        tunnels.stream().map(TunnelDeclaration::name).toList()),
                () -> tunnels.stream()
                                .map(tunnel -> TunnelLines.exposed(tunnel, console.paint()))
                                .collect(Collectors.joining("\n"))
                        + "\non the other machine, with a contact's name or with this ticket:\n  starling forward "
                        + ticket + " " + TerminalText.word(tunnels.getFirst().name()) + " --local 127.0.0.1:0"
                        + (tunnels.getFirst().target().isUdp() ? "/udp\n" : "\n")
                        + console.paint().faint("(press Ctrl-C to stop)"));
        TunnelLines.isolation(network.bootstrap(), addresses).ifPresent(console::note);
    }

    private synchronized List<Multiaddr> addressesOfDelegate() {
        return delegate.map(RunningCommand::addresses).orElse(List.of());
    }

    private synchronized void releaseReports() {
        List<Runnable> reports = deferred;
        deferred = null;
        if (reports != null) {
            reports.forEach(Runnable::run);
        }
    }

    private void report(Runnable report) {
        if (deferred == null) {
            report.run();
        } else {
            deferred.add(report);
        }
    }

    @Override
    public synchronized void hosting(ListeningHost host) {
        if (delegate.isPresent()) {
            session.log().note("the other process has ended, so this one now answers for this identity");
        }
        delegate = Optional.empty();
        hosting = true;
        status.close();
        status = session.showStatus("host", host, () -> ProfileStatusFields.of(session.survey()));
        report(() -> ReachabilityReport.start(host, network.bootstrap(), session.log()));
    }

    @Override
    public synchronized void delegated(RunningCommand host) {
        String note = hosting
                ? " has taken over this identity and answers for this command from now on"
                : " has the same identity and answers for this one; when it ends, open connections break and this process"
                        + " takes over";
        session.log().note(host.command() + note);
        delegate = Optional.of(host);
        hosting = false;
        status.close();
        status = () -> {};
    }

    /** Behind another {@code expose}, this event has always meant that this process has taken over. */
    @Override
    public synchronized void reached(RunningCommand host, List<String> addresses) {
        if (host.rank() == RunningCommand.Rank.UP && !network.bootstrap().isEmpty()) {
            report(() -> ReachabilityReport.print(session.log(), addresses));
        }
    }

    @Override
    public synchronized void close() {
        status.close();
    }
}
