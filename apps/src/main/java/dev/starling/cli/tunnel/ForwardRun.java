package dev.starling.cli.tunnel;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TlsFiles;
import dev.starling.cli.host.StreamPipe;
import dev.starling.cli.session.DhtMode;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.cli.session.ProfileIdentity;
import dev.starling.cli.session.TunnelLog;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.identity.Identity;
import dev.starling.net.tunnel.Forwarding;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.IdentityUse;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.peer.bootstrap.BootstrapStatus;
import dev.starling.reach.Ticket;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code forward}. Several run at once for one user, and NAT traversal works for only one host of each peer
 * id. So a run that needs other peers to reach its target has a temporary identity, and acts for the user's.
 */
final class ForwardRun implements AutoCloseable {
    private final Shell shell;
    private final Console console;
    private final TunnelHostOptions network;
    private final List<Route> routes;
    private final List<Multiaddr> bootstrap;
    private final Optional<Identity> principal;
    private final Duration timeout;
    private final HostSession session;
    private final TunnelLog log;
    private final Tunnels tunnels;
    private @Nullable Peer underOwnIdentity;
    private volatile Consumer<Peer> onPeer = peer -> {};

    ForwardRun(
            CliCommand command, Console console, HostSettings settings, TunnelHostOptions network, List<Route> routes) {
        shell = command.shell();
        this.console = console;
        this.network = network;
        this.routes = routes;
        boolean indirect = routes.stream()
                .map(Route::peer)
                .anyMatch(peer -> peer.needsLookup() || peer.address().has(MultiaddrProtocol.P2P_CIRCUIT));
        List<Multiaddr> nodes = new ArrayList<>();
        if (indirect || !command.configuration().provides("--bootstrap")) {
            nodes.addAll(network.bootstrap());
        }
        routes.forEach(route -> nodes.addAll(route.peer().bootstrap()));
        bootstrap = nodes.stream().distinct().toList();
        settings.dials(
                bootstrap, routes.stream().map(route -> route.peer().address()).toList());
        timeout = settings.connectTimeout();
        // A state folder serves one process, so its identity needs no delegation.
        principal = indirect && settings.state() == null
                ? settings.takeKey(shell.worlds()).or(() -> ProfileIdentity.stored(shell))
                : Optional.empty();
        if (principal.isPresent()) {
            settings.as(IdentityUse.NONE);
        }
        Contacts contacts = Contacts.read(shell.environment());
        session = HostSession.serving(shell, console, settings, new TlsFiles(null, null, settings.trust), options -> {
            network.applyListeners(options);
            apply(options, indirect && !network.hasListenAddress());
        });
        joinDht(session.peer());
        log = new TunnelLog(console, () -> contacts);
        tunnels = Tunnels.on(session.peer()).onEvent(log);
    }

    private void apply(PeerOptions options, boolean atFreePorts) {
        options.reservesRelays(false);
        if (atFreePorts) {
            List<Multiaddr> contacted = new ArrayList<>(bootstrap);
            for (Route route : routes) {
                route.peer().ticket().ifPresent(ticket -> contacted.addAll(ticket.addresses()));
                if (!route.peer().needsLookup()) {
                    contacted.add(route.peer().address());
                }
            }
            network.applyFreePorts(options, contacted, console);
        }
        network.applyNetwork(options, bootstrap, console);
    }

    private void joinDht(Peer peer) {
        if (!bootstrap.isEmpty()) {
            DhtMode.CLIENT.join(peer, network.isPrivate(bootstrap));
        }
    }

    private synchronized Peer peerOf(Identity identity) {
        Peer peer = underOwnIdentity;
        if (peer == null) {
            peer = session.addPeer(identity, options -> apply(options, /* atFreePorts= */ true));
            joinDht(peer);
            onPeer.accept(peer);
            underOwnIdentity = peer;
        }
        return peer;
    }

    private RemoteService service(Route route) {
        NamedPeer to = route.peer();
        RemoteService service = to.address().peerId().isEmpty()
                ? tunnels.service(to.address(), route.name())
                : tunnels.service(
                        to.ticket().orElseGet(() -> Ticket.parse(to.address().toString())), route.name());
        principal.ifPresent(identity -> service.onBehalfOf(identity, () -> peerOf(identity)));
        return service.timeout(timeout);
    }

    private String unreachable(Route route, PeerException e) {
        return route.peer()
                .offline(e)
                .orElseGet(() ->
                        "cannot use " + route.name() + " at " + route.peer().label() + ": " + e.getMessage()
                                + (e.code() == PeerException.Code.UNREACHABLE
                                                && BootstrapStatus.problemOf(session.peer())
                                                        .isEmpty()
                                        ? "; check that 'starling expose' runs there"
                                        : ""));
    }

    /** Connects stdin and stdout to the service, until both directions have ended. */
    int pipe(boolean keepOpen) {
        Route route = routes.getFirst();
        StreamPipe pipe = new StreamPipe(session.stop(), Tunnels.protocol(route.name()), keepOpen);
        onPeer = peer -> peer.onConnection(pipe::onEvent);
        onPeer.accept(session.peer());
        Stream stream;
        try {
            stream = session.awaitConnection(route.peer().label(), service(route)::open);
        } catch (PeerException e) {
            throw new CommandFailed(unreachable(route, e));
        }
        OutputStream out = shell.outForRemoteBytes();
        try {
            pipe.run(stream, shell.in(), out);
            return ExitCode.DONE;
        } catch (PeerException | CommandFailed e) {
            boolean atOnce = pipe.receivedNothing() && stream.connection().isOpen();
            throw new CommandFailed(e.getMessage()
                    + (atOnce
                            ? "; the peer may be unable to connect to its target, which its own output shows; if it is Kubo, add --keep-open"
                            : ""));
        }
    }

    /** Forwards the local addresses until the command is stopped. */
    int listen() {
        log.beVerbose();
        List<RemoteService> services = routes.stream().map(this::service).toList();
        List<Forwarding> open = new ArrayList<>();
        try {
            for (int index = 0; index < routes.size(); index++) {
                open.add(bind(routes.get(index), services.get(index)));
            }
            for (int index = 0; index < routes.size(); index++) {
                Route route = routes.get(index);
                RemoteService service = services.get(index);
                print(route, open.get(index).localAddress());
                session.world().spawn("connect", () -> connectEarly(route, service));
            }
            session.stop().await();
            return ExitCode.DONE;
        } finally {
            open.forEach(Forwarding::close);
        }
    }

    private Forwarding bind(Route route, RemoteService service) {
        try {
            return tunnels.forward(service, route.local().orElseThrow());
        } catch (PeerException e) {
            throw new CommandFailed(route.name() + " at " + route.peer().label() + ": " + e.getMessage());
        }
    }

    /** Shows a mistake at once, and saves the first local connection the wait. */
    private void connectEarly(Route route, RemoteService service) {
        try {
            service.connect();
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.CLOSED && e.code() != PeerException.Code.INTERRUPTED) {
                console.note(unreachable(route, e) + "; each local connection tries again");
            }
        }
    }

    private void print(Route route, TunnelAddress bound) {
        console.result(
                () -> JsonLine.event("forwarding")
                        .with("local", bound.toString())
                        .with("peer", route.peer().label())
                        .with("name", route.name()),
                () -> console.paint()
                                .strong(TerminalText.inline(bound + " leads to " + route.name() + " at "
                                        + route.peer().label()))
                        + console.paint().faint(" (press Ctrl-C to stop)"));
        if (!bound.isLocal()) {
            console.note("every machine that can reach " + bound + " uses your access to " + route.name()
                    + "; to prevent that, listen on 127.0.0.1");
        }
    }

    @Override
    public void close() {
        try (log) {
            session.close();
        }
    }
}
