package dev.starling.cli.session;

import dev.starling.cli.address.NamedPeer;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.LimitLog;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.ControlClient;
import dev.starling.node.host.HostStatus;
import dev.starling.node.host.LocalService;
import dev.starling.node.host.MovableServices;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.host.ProfileProcess;
import dev.starling.node.host.Registration;
import dev.starling.node.host.RunningPeers;
import dev.starling.node.host.TunnelHost;
import dev.starling.node.host.TunnelNotice;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.IdentityUse;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.RunningCommand.Rank;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.DrainReport;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A command's use of the profile's identity. It goes through the control socket of the process that is the profile's host, or else opens a
 * host of its own. When that changes, it moves the command's services. This class is thread-safe.
 */
public final class ProfileSession implements ContactNetwork, AutoCloseable {
    private static final Duration CLAIM_INTERVAL = Duration.ofMillis(100);

    /** The time for another host to start or to hand over, after which the wait is reported. */
    private static final Duration CLAIM_PATIENCE = Duration.ofSeconds(15);

    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(1);

    /** Receives the changes of the host that runs the command's services. Its methods must not block. */
    public interface Listener {
        /** The command's own host has become the profile's host. */
        default void hosting(ListeningHost host) {}

        /** Another process runs the services now. */
        default void delegated(RunningCommand host) {}

        /** Other networks can reach that other process. */
        default void reached(RunningCommand host, List<String> addresses) {}
    }

    private final CliCommand command;
    private final Shell shell;
    private final Console console;
    private final HostSettings settings;
    private final TunnelHostOptions network;
    private final Rank rank;
    private final StopSignal stop = new StopSignal();
    private final HostKeeper keeper;
    private final MovableServices services;
    private final Optional<ProfileProcess> process;
    private final List<ListeningHost> ownHosts = new CopyOnWriteArrayList<>();
    private final Map<String, ControlClient> clients = new HashMap<>();
    private final Semaphore hostLost = new Semaphore(0);
    private volatile Listener listener = new Listener() {};
    private volatile boolean closed;
    private volatile @Nullable DialingHost dialer;
    private @Nullable ProfileHost dialerTunnels;
    private @Nullable TunnelHost current;
    private @Nullable World world;
    private List<NamedPeer> targets = List.of();

    /**
     * Creates a session and installs the signal handlers. It opens nothing before it is used.
     *
     * @param settings the command's options, after {@link HostSettings#check}
     * @param rank the command's claim to be the profile's host; {@link Rank#CLIENT} if it offers no service
     */
    public ProfileSession(
            CliCommand command, Console console, HostSettings settings, TunnelHostOptions network, Rank rank) {
        this.command = command;
        this.console = console;
        this.settings = settings;
        this.network = network;
        this.rank = rank;
        shell = command.shell();
        shell.worlds().signalsTo(stop);
        keeper = new HostKeeper(shell, console, network.hasListenAddress());
        services = new MovableServices(keeper::note);
        process = UserFolders.of(shell.environment())
                .filter(folders -> !settings.hasKey() && settings.state() == null && folders.hasIdentity())
                .map(UserFolders::owned)
                .map(folders ->
                        new ProfileProcess(folders, settings.commandName(), rank, network.bootstrap(), keeper::note));
    }

    public StopSignal stop() {
        return stop;
    }

    /** Returns the log of this command's tunnels. */
    public TunnelLog log() {
        return keeper.log();
    }

    /** Returns the contacts that the profile has now. */
    public Contacts contacts() {
        return keeper.contacts();
    }

    /** Returns this process's place among those of the profile, unless it has another identity. */
    public Optional<ProfileProcess> process() {
        return process;
    }

    /** Returns whether {@code starling up} runs for this profile. */
    public boolean isUpRunning() {
        return process.flatMap(own -> own.findUp(/* anyNetwork= */ true)).isPresent();
    }

    /** Returns the id under which contacts know this command. */
    public PeerId peerId() {
        return ownHosts.stream()
                .map(host -> host.peer().peerId())
                .findFirst()
                .or(() -> settings.lastingId(shell))
                .or(() -> Optional.ofNullable(dialer).map(own -> own.peer().peerId()))
                .orElseThrow(() -> new CommandFailed("this user has no identity yet; create one with 'starling init'"));
    }

    /** Returns a world for threads and timers, and opens it on first use. */
    public synchronized World world() {
        if (world == null) {
            world = shell.worlds().open(keeper::note);
        }
        return world;
    }

    /** Runs a blocking call so that Ctrl-C ends the wait, like {@link HostSession#await}. */
    public <T> T await(String name, Supplier<T> blocking) {
        return StoppableCall.of(Thread.ofVirtual().name(name)::start, stop, blocking);
    }

    /** Returns the hosts in this process that accept connections. */
    public List<ListeningHost> ownHosts() {
        return List.copyOf(ownHosts);
    }

    /**
     * Lets {@code starling status} describe one of this process's hosts, until the result is closed.
     *
     * @param name the value of the field {@code command}
     * @param details returns a record with the contacts, the tunnels and the problems
     */
    public Registration showStatus(String name, ListeningHost host, Supplier<Record> details) {
        return showStatus(name, host, details, Map.of());
    }

    /** Like {@link #showStatus(String, ListeningHost, Supplier)}, and runs services for the user's other commands. */
    public Registration showStatus(
            String name, ListeningHost host, Supplier<Record> details, Map<String, LocalService> local) {
        process.ifPresent(self -> self.offer(local));
        PeerStatusLine peer = new PeerStatusLine(name, host.world(), host.peer());
        Supplier<String> line = () -> peer.text(Optional.of(details.get()));
        return process.map(self -> self.showPeer(shell.environment(), () -> List.of(line.get())))
                .orElseGet(() -> RunningPeers.serve(shell.environment(), settings.state(), line, local));
    }

    /** Returns the state of the contacts and tunnels of each host in this process. */
    public List<HostStatus> survey() {
        return keeper.survey();
    }

    /** Returns why this process's hosts may miss a change of the fleet. */
    public List<String> fleetProblems() {
        return keeper.problems();
    }

    /** Sets whether the listen addresses belong into this user's ticket. */
    public void hasFixedAddresses(boolean value) {
        keeper.fixedAddresses(value);
    }

    /** Sets the listener, before the first service is offered. */
    public void listen(Listener value) {
        listener = value;
    }

    // ---- dialing

    /** Names the peers that the command will dial, and returns the time limit for reaching one. */
    public synchronized Duration willDial(List<NamedPeer> peers) {
        targets = peers;
        HostSettings dialing = settings.copy();
        dialing.dials(
                DialingHost.bootstrapFor(command, network, peers),
                peers.stream().map(NamedPeer::address).toList());
        return dialing.connectTimeout();
    }

    @Override
    public Stream open(Ticket contact, String service, Duration timeout) {
        synchronized (this) {
            if (targets.isEmpty()) {
                targets = List.of(NamedPeer.of(contact));
            }
        }
        return dial(host -> host.open(contact, service, timeout));
    }

    /** Applies an operation to the host that dials for this command. If {@code starling up} ends meanwhile, the next host takes over. */
    public <T> T dial(Function<TunnelHost, T> operation) {
        TunnelHost host = dialingHost();
        try {
            return operation.apply(host);
        } catch (PeerException e) {
            boolean ended = e.code() == PeerException.Code.CLOSED
                    && host instanceof ControlClient
                    && !closed
                    && !host.equals(dialingHost());
            if (!ended) {
                throw e;
            }
            return operation.apply(dialingHost());
        }
    }

    private synchronized TunnelHost dialingHost() {
        requireOpen();
        for (ListeningHost own : ownHosts) {
            if (own.isReachable()) {
                return own.tunnels();
            }
        }
        Optional<ControlClient> up = upForDialing().flatMap(this::clientOf);
        if (up.isPresent()) {
            return up.get();
        }
        ProfileHost host = dialerTunnels;
        if (host == null) {
            DialingHost opened = new DialingHost(command, console, settings, network, targets, stop);
            dialer = opened;
            host = keeper.add(
                    opened.peer(), opened.principal(), /* listens= */ false, process.orElse(null), notice -> {});
            host.prepareServices(opened::delegate);
            dialerTunnels = host;
            if (ownHosts.isEmpty()) {
                process.ifPresent(own -> own.showStatus(keeper::activity));
            }
        }
        return host;
    }

    /** A host refuses its own id, and at an address without an id it might meet itself. */
    private Optional<RunningCommand> upForDialing() {
        return process.filter(_ -> !RunningUp.hasHostOptions(command))
                .flatMap(own -> own.findUp(RunningUp.usesProfileNetwork(command)))
                .filter(up -> targets.stream()
                        .map(target -> target.address().peerId())
                        .allMatch(id -> id.isPresent()
                                && up.addresses().stream()
                                        .noneMatch(address -> address.peerId().equals(id))));
    }

    private Optional<ControlClient> clientOf(RunningCommand other) {
        return Optional.ofNullable(clients.computeIfAbsent(
                other.socket(), _ -> process.flatMap(own -> own.clientOf(other)).orElse(null)));
    }

    private void requireOpen() {
        if (closed) {
            throw new PeerException(PeerException.Code.CLOSED, "the command is ending");
        }
    }

    // ---- serving

    @Override
    public Subscription serve(String service, List<String> allowed, Handler handler) {
        return offer(host -> host.serve(service, allowed, handler));
    }

    @Override
    public Optional<LimitLog> limits() {
        return ownHosts.stream().findFirst().flatMap(own -> own.tunnels().limits());
    }

    /**
     * Starts a service on the current host, and again on each later one, until the result is closed. It blocks until there is a host.
     *
     * @throws PeerException if the current host cannot start the service
     */
    public synchronized Subscription offer(Function<TunnelHost, Subscription> service) {
        connect();
        // The log names peers by the contacts that were read last.
        keeper.contacts();
        return services.add(service);
    }

    /** Returns the host that runs this command's services, and blocks until there is one. */
    public synchronized TunnelHost currentHost() {
        connect();
        return Objects.requireNonNull(current);
    }

    /** Blocks until a host runs this command's services. */
    public synchronized void connect() {
        requireOpen();
        if (current == null) {
            findHost();
            if (process.isPresent() && rank != Rank.UP) {
                Thread.ofVirtual().name("profile host").start(this::supervise);
            }
        }
    }

    /** Lets the profile's other commands use this command's host, if it has one. Its own services should have their names by then. */
    public synchronized void admitOthers() {
        for (ListeningHost own : ownHosts) {
            if (own.isReachable()) {
                process.ifPresent(self -> self.serve(own.tunnels(), () -> withdraw(own)));
            }
        }
    }

    private void withdraw(ListeningHost own) {
        own.withdraw();
        process.ifPresent(self -> self.showStatus(keeper::activity));
        hostLost.release();
    }

    private void findHost() {
        long beganNs = System.nanoTime();
        boolean reported = false;
        while (!tryHost()) {
            if (!reported && System.nanoTime() - beganNs > CLAIM_PATIENCE.toNanos()) {
                reported = true;
                String problem =
                        process.orElseThrow().describeHost() + " has this profile's identity and does not share it;"
                                + " it may be suspended, or belong to an earlier release";
                if (rank == Rank.UP) {
                    throw new CommandFailed(problem + ". End it, and try again");
                }
                keeper.note(problem + ". This command continues when it has ended");
            }
            stop.within(CLAIM_INTERVAL);
            stop.check();
            requireOpen();
        }
    }

    private boolean tryHost() {
        if (rank == Rank.CLIENT) {
            TunnelHost host = dialingHost();
            return host instanceof ControlClient up ? tryToDelegate(up) : use(host);
        }
        if (process.isEmpty()) {
            return host();
        }
        ProfileProcess self = process.get();
        Optional<RunningCommand> other = self.findUp(
                        RunningUp.usesProfileNetwork(command) && !RunningUp.hasHostOptions(command))
                .or(self::findHost)
                .filter(host -> rank != Rank.UP && host.rank().compareTo(rank) >= 0);
        if (other.isPresent()) {
            return other.flatMap(this::clientOf).filter(this::tryToDelegate).isPresent();
        }
        return self.claimHost() && host();
    }

    private boolean tryToDelegate(ControlClient client) {
        try {
            client.watch(addresses -> listener.reached(client.process(), addresses), hostLost::release);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.CLOSED) {
                return false;
            }
            throw e;
        }
        if (rank != Rank.CLIENT && network.hasListenAddress() && ownHosts.isEmpty()) {
            services.startOn(openHost(ListeningHost.Reach.AT_LISTEN_ADDRESSES).tunnels());
        }
        use(client);
        listener.delegated(client.process());
        return true;
    }

    private boolean host() {
        ListeningHost own = openHost(
                network.hasListenAddress() && !ownHosts.isEmpty()
                        ? ListeningHost.Reach.THROUGH_NETWORK
                        : ListeningHost.Reach.EVERYWHERE);
        use(own.tunnels());
        if (rank != Rank.UP) {
            admitOthers();
        }
        listener.hosting(own);
        return true;
    }

    private boolean use(TunnelHost host) {
        current = host;
        services.startOn(host);
        return true;
    }

    private ListeningHost openHost(ListeningHost.Reach reach) {
        HostSettings own = settings.copy().as(IdentityUse.NONE);
        if (process.isPresent()) {
            own.identity(ProfileIdentity.stored(shell).orElse(null));
        }
        // 'up' prints the connections of all commands. Any other command prints only those of its own tunnels.
        Consumer<TunnelNotice> notices = rank == Rank.UP ? keeper.log() : notice -> {};
        ListeningHost host = new ListeningHost(
                shell,
                console,
                own,
                network,
                stop,
                reach,
                peer -> keeper.add(peer, peer.identity(), /* listens= */ true, process.orElse(null), notices));
        ownHosts.add(host);
        process.ifPresent(self -> self.showStatus(keeper::activity));
        return host;
    }

    /** Moves the services when their host ends or hands over, and closes the own hosts that have withdrawn. */
    private void supervise() {
        try {
            while (!closed) {
                boolean lost = hostLost.tryAcquire(RETRY_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                synchronized (this) {
                    if (lost && !closed) {
                        if (current instanceof ControlClient gone) {
                            services.stopOn(gone);
                        }
                        findHost();
                    }
                    services.retry();
                    ownHosts.stream().filter(ListeningHost::drain).forEach(this::discard);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            if (!closed) {
                stop.because(e);
            }
        }
    }

    private void discard(ListeningHost host) {
        ownHosts.remove(host);
        services.stopOn(host.tunnels());
        keeper.remove(host.tunnels());
        host.close();
    }

    /**
     * Blocks until a stop is requested, and then drains after SIGTERM.
     *
     * @throws StopSignal.Stopped after a signal
     */
    public void serve(DrainOptions options) {
        try {
            stop.await();
        } finally {
            drainOnSigterm(options);
        }
    }

    /** After SIGTERM, drains this process's hosts, and the services that another process runs for this command. */
    public void drainOnSigterm(DrainOptions options) {
        if (!stop.isSigterm()) {
            return;
        }
        closed = true;
        keeper.beginDrain();
        List<Function<Duration, DrainReport>> parts = new ArrayList<>();
        synchronized (this) {
            if (current instanceof ControlClient other) {
                services.runningOn(other).forEach(service -> parts.add(service::drain));
            }
            ownHosts.forEach(host -> parts.add(host.session()::drain));
            Optional.ofNullable(dialer).ifPresent(host -> parts.add(host.session()::drain));
        }
        options.drain(stop, console, parts);
    }

    @Override
    public void close() {
        closed = true;
        keeper.settle(stop);
        keeper.stop();
        process.ifPresent(ProfileProcess::stopServing);
        List<Runnable> steps = new ArrayList<>();
        synchronized (this) {
            clients.values().forEach(client -> steps.add(client::close));
            ownHosts.forEach(host -> steps.add(host::close));
            Optional.ofNullable(dialer).ifPresent(host -> steps.add(host::close));
            Optional.ofNullable(world).ifPresent(threads -> steps.add(threads::close));
        }
        try (TunnelLog _ = keeper.log()) {
            steps.forEach(Runnable::run);
        } finally {
            process.ifPresent(ProfileProcess::close);
        }
    }
}
