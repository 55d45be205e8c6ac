package dev.starling.cli.session;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.cli.frame.TlsFiles;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.host.bootstrap.RememberedPeers;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.host.serving.Succession;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.net.StateFolder;
import dev.starling.node.host.LocalService;
import dev.starling.node.host.Registration;
import dev.starling.node.host.RunningPeers;
import dev.starling.node.profile.RememberedPeersFile;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Connection;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.reach.Ticket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A command's peer with its world, identity and state folder, and with waits that Ctrl-C ends. Every command opens its peer through this
 * class. Closing it shuts streams and connections down gracefully.
 */
public final class HostSession implements AutoCloseable {
    private final Shell shell;
    private final Console console;
    private final HostSettings settings;
    private final StopSignal stop;
    private final AtomicBoolean closing = new AtomicBoolean();
    private final @Nullable StateFolder state;
    private final @Nullable ProfileShare share;
    private final World world;
    private final Peer peer;
    private final @Nullable RunningCommands claim;
    private Registration status = () -> {};
    private Optional<NamedPeer> named = Optional.empty();
    private Optional<FleetCheck> fleetCheck = Optional.empty();
    private @Nullable DrainOptions drainOptions;

    /** Opens the session's peer, given the options that connect it with its state folder and its profile. */
    public interface PeerFactory {
        Peer open(World world, Identity identity, Consumer<PeerOptions> common, StopSignal stop);
    }

    /** The choices of a command that {@link HostSession#open} does not suit. */
    public static final class Builder {
        private final Shell shell;
        private final Console console;
        private final HostSettings settings;
        private TlsFiles files;
        private boolean serves;
        private @Nullable StopSignal stop;
        private @Nullable RunningCommands claim;

        public Builder(Shell shell, Console console, HostSettings settings) {
            this.shell = shell;
            this.console = console;
            this.settings = settings;
            files = new TlsFiles(null, null, settings.trust);
        }

        /** Makes the peer a long-running server. A failure with one client is logged and does not stop it. */
        public Builder server() {
            serves = true;
            return this;
        }

        /** Sets the certificate of secure WebSocket listeners, and its key if that has a file of its own. */
        public Builder certificate(@Nullable Path chain, @Nullable Path key) {
            files = new TlsFiles(chain, key, settings.trust);
            return this;
        }

        /** Uses the signal handlers that the command has already installed. */
        public Builder stoppedBy(StopSignal signal) {
            stop = signal;
            return this;
        }

        /** Hands over the right to the peer's identity, which the session gives up when it closes. */
        Builder holding(@Nullable RunningCommands right) {
            claim = right;
            return this;
        }

        /** Opens a libp2p host with further options. */
        public HostSession open(Consumer<PeerOptions> more) {
            boolean hasStore = settings.state != null;
            return openWith((world, identity, common, _) ->
                    world.peer(identity, libp2pOptions(shell, console, settings, hasStore, common.andThen(more))));
        }

        HostSession openWith(PeerFactory factory) {
            return new HostSession(this, factory);
        }
    }

    /** Opens a libp2p host with further options, and installs the signal handlers. */
    public static HostSession open(Shell shell, Console console, HostSettings settings, Consumer<PeerOptions> more) {
        return new Builder(shell, console, settings).open(more);
    }

    private HostSession(Builder plan, PeerFactory factory) {
        shell = plan.shell;
        console = plan.console;
        settings = plan.settings;
        claim = plan.claim;
        stop = plan.stop == null ? shell.handleSignals() : plan.stop;
        state = settings.state == null ? null : StateFolder.open(settings.state, console::note);
        share = settings.identity == null && settings.key == null && state == null
                ? ProfileShare.acquire(shell, console, settings)
                : null;
        world = openWorld(plan.files, plan.serves);
        try {
            peer = factory.open(world, identity(), this::useStateAndProfile, stop);
            // Commands confirm their own deliveries, and Ctrl-C must not wait.
            InternalPeer.withoutLinger(peer);
            InternalPeer.of(peer).problems().redirectAlerts(console::note);
            if (share != null) {
                share.start(peer);
            }
        } catch (RuntimeException | Error e) {
            close();
            throw e;
        }
    }

    /** A failed handler ends the command, unless it is a server. Failures during shutdown are only logged. */
    private World openWorld(TlsFiles files, boolean serves) {
        // The file is read only for the first secure WebSocket, which a server may dial much later.
        if (serves && files.trusted() != null && !Files.isReadable(files.trusted())) {
            console.note("cannot read the trusted certificates in " + files.trusted()
                    + ", so secure WebSocket connections will fail; check the path and the permissions");
        }
        Consumer<String> problems = problem -> {
            if (serves || closing.get()) {
                console.note(problem);
            } else {
                stop.because(new CommandFailed(problem));
            }
        };
        // The cause has already been logged.
        Runnable broken = () -> stop.because(
                new CommandFailed("the peer terminated unexpectedly, which is a bug in Starling; please restart it"));
        return shell.worlds().open(problems, broken, files);
    }

    private Identity identity() {
        if (settings.identity != null) {
            return settings.identity;
        }
        if (settings.key != null) {
            return KeyFile.read(settings.key, false);
        }
        if (state != null) {
            return state.identity();
        }
        return share == null ? world.newIdentity() : share.identity();
    }

    private void useStateAndProfile(PeerOptions options) {
        if (state != null) {
            options.store(state.store());
        }
        if (share != null) {
            share.configure(options);
        }
    }

    private static Consumer<PeerOptions> libp2pOptions(
            Shell shell, Console console, HostSettings settings, boolean hasStore, Consumer<PeerOptions> more) {
        return options -> {
            options.srp(false)
                    .listenByDefault(false)
                    .security(settings.security)
                    .onWrongBootstrap(console::note);
            more.accept(options);
            if (!hasStore) {
                rememberPeers(shell, console, options);
            }
            WebRtcSupport.enableIfAddressed(shell.worlds(), options, settings.dialed());
        };
    }

    /** Keeps a fallback for the DNS names of the bootstrap peers in the profile, if there is one. */
    private static void rememberPeers(Shell shell, Console console, PeerOptions options) {
        List<Multiaddr> bootstrap = PeerSettings.of(options).libp2pBootstrap();
        if (bootstrap.stream().noneMatch(DnsaddrMachine::isNamed)) {
            return;
        }
        UserFolders.of(shell.environment()).filter(UserFolders::hasIdentity).ifPresent(folders -> {
            RememberedPeersFile file = new RememberedPeersFile(folders, bootstrap);
            RememberedPeers.install(options, file.read(), reached -> {
                try {
                    file.write(reached);
                } catch (PeerException e) {
                    // A command that ends interrupts the write, which leaves the earlier file.
                    if (!Thread.currentThread().isInterrupted()) {
                        console.note("peers are not remembered for a start without DNS: " + e.getMessage());
                    }
                }
            });
        });
    }

    /** Opens a further peer in this session's world, without the state folder. */
    public Peer addPeer(Identity identity, Consumer<PeerOptions> more) {
        return InternalPeer.withoutLinger(
                world.peer(identity, libp2pOptions(shell, console, settings, /* hasStore= */ false, more)));
    }

    /**
     * Keeps the command reachable if another one takes over the profile's identity, or has done so already. The session then opens a
     * {@linkplain Succession successor} with a temporary identity and the same bootstrap peers. Call this at most once.
     *
     * @param serve starts the command's services on the successor; it runs on its own thread and may block
     */
    public void continueAfterTakeover(Consumer<Peer> serve) {
        if (share != null && !settings.bootstrap().isEmpty()) {
            share.onTakeover(() -> world.spawn("successor", () -> openSuccessor(serve)));
        }
    }

    private void openSuccessor(Consumer<Peer> serve) {
        try {
            Peer successor = addPeer(world.newIdentity(), options -> {
                options.listenByDefault(true);
                settings.bootstrap().forEach(address -> options.bootstrap(address.toString()));
            });
            Succession.link(peer, successor);
            serve.accept(successor);
            console.note(
                    ProfileShare.TAKEN_OVER + "; this command continues under the temporary id " + successor.peerId());
        } catch (PeerException e) {
            if (!closing.get()) {
                console.note(ProfileShare.TAKEN_OVER + ", and this command cannot continue under another id ("
                        + e.getMessage() + "); start it again, so that new peers can reach it");
            }
        }
    }

    /** Returns this process's share in the profile's identity, if its peer has that identity. */
    public Optional<ProfileShare> share() {
        return Optional.ofNullable(share);
    }

    /** Returns whether the peer has the same id in the next run. */
    public boolean hasLastingIdentity() {
        return share != null || settings.key != null || state != null;
    }

    /** Lets {@link #connect} use a ticket's addresses for that peer, and makes it refuse a machine that the fleet has removed. */
    void hint(NamedPeer remote) {
        named = Optional.of(remote);
        // A running host of the profile already follows the fleet, and members must not see its identity twice.
        if (share == null || !share.isBesideHost()) {
            fleetCheck = remote.ticket().flatMap(ticket -> FleetCheck.start(shell, console, peer, ticket.peerId()));
        }
    }

    public Peer peer() {
        return peer;
    }

    public World world() {
        return world;
    }

    public StopSignal stop() {
        return stop;
    }

    /** An established connection and the time that it took. */
    public record TimedConnection(Connection connection, Duration took) {}

    /**
     * Connects, and shows a status line on a terminal meanwhile.
     *
     * @throws CommandFailed with the reason of each attempt if all fail
     * @throws StopSignal.Stopped on Ctrl-C
     */
    public TimedConnection connect(Multiaddr address, HostSettings settings) {
        Optional<Ticket> ticket = named.flatMap(NamedPeer::ticket)
                .filter(known -> address.peerId().equals(Optional.of(known.peerId())));
        Duration began = world.elapsed();
        Duration timeout = settings.connectTimeout();
        Supplier<TimedConnection> dial = () -> {
            Connection connection =
                    ticket.isPresent() ? ticket.get().connect(peer, timeout) : peer.connect(address, timeout);
            return new TimedConnection(connection, world.elapsed().minus(began));
        };
        try {
            return awaitConnection(
                    address.toString(),
                    () -> fleetCheck.map(check -> check.dial(dial)).orElseGet(dial));
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.UNREACHABLE) {
                throw e;
            }
            String reason = String.valueOf(e.getMessage());
            throw new CommandFailed(named.flatMap(remote -> remote.offline(e))
                    .orElseGet(() -> reason + advice(e, settings.connectTimeout())));
        }
    }

    /** Waits for a connection attempt like {@link #await}, and shows a status line on a terminal meanwhile. */
    public <T> T awaitConnection(String target, Supplier<T> attempt) {
        shell.statusLine().show("connecting to " + target + " …");
        try {
            return await("connect", attempt);
        } finally {
            shell.statusLine().erase();
        }
    }

    /** Returns a remedy, unless the reason already contains one. */
    private String advice(PeerException failure, Duration limit) {
        if (Subcode.NO_RESPONSE.is(failure) || Subcode.DNS_TIMEOUT.is(failure)) {
            return console.advice("; wait longer than " + Durations.text(limit) + " with ", "--timeout", "");
        }
        return Subcode.CONNECTION_REFUSED.is(failure) ? "; check the address, and that the host runs" : "";
    }

    /**
     * Runs a blocking call on its own thread and waits for its result. A stop request ends only the wait; the call ends
     * when this session is closed.
     *
     * @throws StopSignal.Stopped on Ctrl-C
     */
    public <T> T await(String name, Supplier<T> blocking) {
        return StoppableCall.of(world, stop, name, blocking);
    }

    /** Returns the time until a deadline on the clock of {@link World#elapsed}, or zero after it. */
    public Duration timeUntil(Duration deadline) {
        Duration left = deadline.minus(world.elapsed());
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Waits like {@link #await(String, Supplier)} for a result, and returns empty after the deadline. */
    public <T> Optional<T> await(Pending<T> pending, Duration deadline) {
        return await("wait", () -> pending.await(timeUntil(deadline)));
    }

    /** Lets {@code starling status} describe the peer under this name, until the session closes. */
    public void showStatus(String command) {
        showStatus(command, Optional::empty, Map.of());
    }

    /**
     * Like {@link #showStatus(String)}, and runs services for the user's other commands.
     *
     * @param details returns a record with further keys
     */
    public void showStatus(String command, Supplier<Optional<Record>> details, Map<String, LocalService> services) {
        PeerStatusLine line = new PeerStatusLine(command, world, peer);
        Supplier<String> text = () -> line.text(details.get());
        status = share == null
                ? RunningPeers.serve(shell.environment(), settings.state, text, services)
                : share.showStatus(shell.environment(), text, services);
    }

    /** Makes SIGTERM drain this session when it closes. Any other end closes it at once. */
    public void drainOnSigterm(DrainOptions options) {
        drainOptions = options;
    }

    /**
     * Blocks until a stop is requested. After SIGTERM it drains the world, before the caller closes what its requests use.
     *
     * @throws StopSignal.Stopped after a signal
     */
    public void serve(DrainOptions options) {
        drainOnSigterm(options);
        try {
            stop.await();
        } finally {
            drainIfRequested();
        }
    }

    private void drainIfRequested() {
        DrainOptions options = drainOptions;
        drainOptions = null;
        if (options != null && stop.isSigterm()) {
            options.drain(stop, console, List.of(this::drain));
        }
    }

    DrainReport drain(Duration timeout) {
        beginClosing();
        return world.drain(timeout);
    }

    private void beginClosing() {
        if (!closing.getAndSet(true) && share != null) {
            share.stop();
        }
    }

    @Override
    public void close() {
        try (claim;
                state;
                share) {
            beginClosing();
            drainIfRequested();
            status.close();
            fleetCheck.ifPresent(check -> check.finish(stop));
            world.close();
        }
    }
}
