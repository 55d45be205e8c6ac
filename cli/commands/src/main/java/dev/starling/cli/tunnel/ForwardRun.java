package dev.starling.cli.tunnel;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.host.StreamPipe;
import dev.starling.cli.session.DrainOptions;
import dev.starling.cli.session.ProfileSession;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.host.ServiceRequest;
import dev.starling.node.host.TunnelHost;
import dev.starling.node.host.TunnelNotice;
import dev.starling.node.profile.RunningCommand;
import dev.starling.peer.PeerException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One run of {@code forward}, through {@code starling up} or on a host of its own. */
final class ForwardRun implements ProfileSession.Listener {
    /** The time after which a log says that the command is still connecting. */
    private static final Duration SLOW_CONNECTION = Duration.ofSeconds(3);

    private final Shell shell;
    private final Console console;
    private final ProfileSession session;
    private final List<Route> routes;
    private final Duration timeout;
    private final boolean quiet;
    private final Optional<Duration> resumeTimeout;
    private volatile Optional<RunningCommand> delegate = Optional.empty();

    ForwardRun(
            Shell shell,
            Console console,
            ProfileSession session,
            List<Route> routes,
            Optional<Duration> resumeTimeout,
            boolean quiet) {
        this.quiet = quiet;
        this.shell = shell;
        this.console = console;
        this.session = session;
        this.routes = routes;
        this.resumeTimeout = resumeTimeout;
        timeout = session.willDial(routes.stream().map(Route::peer).toList());
        routes.forEach(route -> route.peer()
                .address()
                .peerId()
                .ifPresent(id -> session.log().name(id, route.peer().label())));
    }

    private ServiceRequest request(Route route) {
        NamedPeer to = route.peer();
        String peer = to.ticket().map(Object::toString).orElseGet(to.address()::toString);
        return new ServiceRequest(peer, route.name(), timeout, resumeTimeout);
    }

    private static String unreachable(Route route, PeerException e) {
        String reason = String.valueOf(e.getMessage());
        // If this machine cannot reach its bootstrap peers, the reason says so, and the other side is not to blame.
        boolean otherSide = e.code() == PeerException.Code.UNREACHABLE && !Subcode.NO_BOOTSTRAP_PEER.is(e);
        return route.peer()
                .offline(e)
                .orElseGet(() ->
                        "cannot use " + route.name() + " at " + route.peer().label() + ": " + reason
                                + (otherSide ? "; check that 'starling up' or 'starling expose' runs there" : ""));
    }

    /** Runs an attempt to connect, and prints one line if it takes long. */
    private <T> T connecting(Route route, Supplier<T> attempt) {
        if (quiet) {
            return attempt.get();
        }
        CompletableFuture<Boolean> slow = new CompletableFuture<>();
        var _ = slow.completeOnTimeout(true, SLOW_CONNECTION.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(
                        () -> session.log().note("connecting to " + route.peer().label() + " …"));
        try {
            return attempt.get();
        } finally {
            slow.cancel(false);
        }
    }

    /** On a terminal, the line is shown at once, and removed afterwards. */
    private TunnelHost.OpenService open(Route route) {
        Supplier<TunnelHost.OpenService> attempt =
                () -> session.await("connect", () -> session.dial(host -> host.open(request(route), this::report)));
        if (quiet || !shell.errIsTerminal()) {
            return connecting(route, attempt);
        }
        shell.statusLine().show("connecting to " + route.peer().label() + " …");
        try {
            return attempt.get();
        } finally {
            shell.statusLine().erase();
        }
    }

    private void report(TunnelNotice notice) {
        boolean aboutPath = switch (notice.kind()) {
            case WAITING, RESUMED, RELAYED -> true;
            case OPENED, CLOSED, FAILED, REFUSED -> false;
        };
        if (!quiet || !aboutPath) {
            session.log().accept(notice);
        }
    }

    /** SSH puts the terminal into raw mode, in which a line feed does not return the cursor. */
    private void beginNotesWith(String prefix) {
        if (shell.errIsTerminal()) {
            console.notesTo(
                    note -> Console.write(shell, prefix + "starling forward: " + TerminalText.inline(note) + "\r\n"));
        }
    }

    /** Connects stdin and stdout to the service, until both directions have ended. */
    int pipe(boolean keepOpen) {
        Route route = routes.getFirst();
        beginNotesWith("");
        TunnelHost.OpenService service;
        try {
            service = open(route);
        } catch (PeerException e) {
            throw new CommandFailed(unreachable(route, e));
        }
        // The current line now belongs to the other program, and may hold a prompt.
        beginNotesWith("\r\n");
        StreamPipe pipe = new StreamPipe(session.stop(), Tunnels.protocol(route.name()), keepOpen);
        try (service) {
            pipe.run(service.stream(), shell.in(), shell.outForRemoteBytes(), service::awaitFinished);
            service.stream().close();
            return ExitCode.DONE;
        } catch (PeerException e) {
            boolean atOnce = pipe.receivedNothing() && e.code() == PeerException.Code.RESET;
            throw new CommandFailed(e.getMessage()
                    + (atOnce
                            ? "; the peer may be unable to connect to its target, which its own output shows; if it is Kubo, add --keep-open"
                            : ""));
        }
    }

    /** Forwards the local addresses until the command is stopped. */
    int listen(DrainOptions drain) {
        session.listen(this);
        session.connect();
        List<TunnelAddress> bound = new ArrayList<>();
        for (int index = 0; index < routes.size(); index++) {
            bound.add(bind(routes.get(index), noticesOf(index)));
        }
        for (int index = 0; index < routes.size(); index++) {
            print(routes.get(index), bound.get(index));
        }
        session.log().beVerbose();
        routes.forEach(route -> Thread.ofVirtual().name("connect").start(() -> connectEarly(route)));
        session.serve(drain);
        return ExitCode.DONE;
    }

    /** A later host binds the port that the first one has got. */
    private TunnelAddress bind(Route route, Consumer<TunnelNotice> notices) {
        AtomicReference<TunnelAddress> address =
                new AtomicReference<>(route.local().orElseThrow());
        try {
            session.offer(host -> {
                TunnelHost.OpenForward open =
                        host.forward(request(route), Objects.requireNonNull(address.get()), notices);
                address.set(open.localAddress());
                return open;
            });
            return Objects.requireNonNull(address.get());
        } catch (PeerException e) {
            throw new CommandFailed(route.name() + " at " + route.peer().label() + ": " + e.getMessage()
                    + delegate.map(up -> " (" + up.command() + " already runs the [forward.NAME] tables)")
                            .orElse(""));
        }
    }

    /** A host passes a service's notices to every route to that service, so only the first one prints them. */
    private Consumer<TunnelNotice> noticesOf(int index) {
        boolean repeated = routes.subList(0, index).stream().anyMatch(routes.get(index)::hasSameService);
        return repeated ? notice -> {} : this::report;
    }

    @Override
    public void delegated(RunningCommand host) {
        delegate = Optional.of(host);
    }

    /** Shows a mistake at once, and saves the first local connection the wait. */
    private void connectEarly(Route route) {
        try {
            connecting(
                    route,
                    () -> session.dial(host -> {
                        host.check(request(route));
                        return true;
                    }));
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.CLOSED && e.code() != PeerException.Code.INTERRUPTED) {
                console.note(unreachable(route, e) + "; each local connection tries again");
            }
        }
    }

    private void print(Route route, TunnelAddress bound) {
        String peer = route.peer().label();
        console.result(
                () -> TunnelLines.forwarding(bound, peer, route.name()),
                () -> TunnelLines.forwarded(bound, peer, route.name(), console.paint())
                        + console.paint().faint(" (press Ctrl-C to stop)"));
        TunnelLines.sharedAccess(bound, route.name()).ifPresent(console::note);
    }
}
