package dev.starling.cli.session;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.TlsFiles;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.SeedFolder;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A command's Stream Relay Protocol peer with its world and optional state folder, and with waits that Ctrl-C ends.
 * Closing it flushes the state and stops all event loops.
 */
public final class PeerSession implements AutoCloseable {
    /** The polling interval for stop requests. */
    private static final Duration SLICE = Duration.ofMillis(50);

    private static final Duration DAY = Duration.ofDays(1);

    private final StopSignal stop;
    private final World world;
    private final CommandEnvironment.@Nullable State state;
    private final Peer peer;
    private final @Nullable RunningCommands claim;

    private PeerSession(
            StopSignal stop,
            World world,
            CommandEnvironment.@Nullable State state,
            Peer peer,
            @Nullable RunningCommands claim) {
        this.claim = claim;
        this.stop = stop;
        this.world = world;
        this.state = state;
        this.peer = peer;
    }

    /**
     * Opens a peer and installs the signal handlers.
     *
     * @param listen the address to bind
     * @param more sets further options
     */
    public static PeerSession open(
            Shell shell, Console console, SrpNetworkOptions network, Endpoint listen, Consumer<PeerOptions> more) {
        return open(
                shell,
                console,
                network,
                /* serves= */ false,
                /* inProfile= */ null,
                (world, identity, common, _) -> world.peer(
                        identity,
                        common.andThen(options -> options.listen(listen.toString()))
                                .andThen(more)));
    }

    /** Opens the session's peer, given the options that all commands share. */
    public interface PeerFactory {
        Peer open(World world, Identity identity, Consumer<PeerOptions> common, StopSignal stop);
    }

    /**
     * Opens a peer for a long-running server. A failure with one client is logged and does not stop it.
     *
     * @param inProfile the folder that replaces that of {@code --state}, which the caller must close after the session
     */
    public static PeerSession serving(
            Shell shell,
            Console console,
            SrpNetworkOptions network,
            @Nullable SeedFolder inProfile,
            PeerFactory factory) {
        return open(shell, console, network, /* serves= */ true, inProfile, factory);
    }

    /** Returns the error for a peer that terminated unexpectedly. The cause has already been logged. */
    static CommandFailed broken() {
        return new CommandFailed("the peer terminated unexpectedly, which is a bug in Starling; please restart it");
    }

    private static PeerSession open(
            Shell shell,
            Console console,
            SrpNetworkOptions network,
            boolean serves,
            @Nullable SeedFolder inProfile,
            PeerFactory factory) {
        StopSignal stop = new StopSignal();
        shell.worlds().signalsTo(stop);
        List<String> bootstrap = network.bootstrap.stream()
                .map(a -> Multiaddr.of(a.endpoint(shell.worlds()), "udp").toString())
                .toList();
        CommandEnvironment.State state = network.state == null ? null : openState(network.state, shell, console);
        // A failed handler ends the command, unless it is a server.
        Consumer<String> problems = serves ? console::note : problem -> stop.because(new CommandFailed(problem));
        World world = shell.worlds().open(problems, () -> stop.because(broken()), TlsFiles.NONE);
        // Two seeds, or two peers of a group, cannot share an identity.
        RunningCommands claim = network.key != null || state != null || (inProfile != null && inProfile.hasIdentity())
                ? null
                : ProfileIdentity.claim(shell, console, serves ? "seed" : "group");
        try {
            Identity identity;
            if (claim != null) {
                identity = ProfileIdentity.stored(shell)
                        .map(own -> serves ? ProfileIdentity.derive(own, "seed") : own)
                        .orElseGet(world::newIdentity);
                if (inProfile != null) {
                    inProfile.continueAs(identity.peerId());
                }
            } else if (inProfile != null) {
                identity = seedIdentity(shell, console, inProfile, network.key, world);
            } else {
                identity = shell.worlds().identity(network.key, state, world);
            }
            Peer peer = factory.open(
                    world,
                    identity,
                    options -> {
                        options.bootstrap(bootstrap)
                                .mapPorts(network.router.mapPorts)
                                .onPortMapping(console::note);
                        if (state != null) {
                            options.store(state.store());
                        } else if (inProfile != null) {
                            options.store(inProfile.store());
                        }
                    },
                    stop);
            InternalPeer.of(peer).problems().redirectAlerts(console::note);
            // Commands confirm their own deliveries, and Ctrl-C must not wait.
            return new PeerSession(stop, world, state, InternalPeer.withoutLinger(peer), claim);
        } catch (RuntimeException | Error e) {
            try (claim) {
                close(world, state);
            }
            throw e;
        }
    }

    private static Identity seedIdentity(
            Shell shell, Console console, SeedFolder folder, @Nullable Path key, World world) {
        if (key == null) {
            return seedIdentity(shell, console, folder);
        }
        Identity identity = shell.worlds().identity(key, null, world);
        folder.recordExternalIdentity(identity.peerId());
        return identity;
    }

    /** Returns the identity in a seed's folder. An earlier run without one may have had the identity that derives from the profile's. */
    private static Identity seedIdentity(Shell shell, Console console, SeedFolder folder) {
        boolean isNew = !folder.hasIdentity();
        boolean derivable = UserFolders.required(shell.environment()).hasIdentity();
        Identity identity;
        try {
            identity = folder.identity();
        } catch (PeerException unavailable) {
            if (!isNew || !derivable) {
                throw unavailable;
            }
            throw new CommandFailed(
                    "another running seed has the identity that derives from your profile's. If that belongs to this"
                            + " seed, stop the other one and give it --state DIR. Otherwise, "
                            + unavailable.getMessage());
        }
        if (isNew && derivable) {
            console.note("another seed has the identity that derives from your profile's, so this one is "
                    + identity.peerId() + " from now on; its key is in " + folder.path());
        }
        return identity;
    }

    private static CommandEnvironment.State openState(Path folder, Shell shell, Console console) {
        return shell.worlds().state(folder, console::note);
    }

    /** Returns the address to bind. By default, it is on loopback or on IPv6 if all bootstrap peers are. */
    public static Endpoint listen(SrpNetworkOptions network, CommandEnvironment worlds) {
        if (network.listen != null) {
            return network.listen.endpoint(worlds);
        }
        boolean local = !network.bootstrap.isEmpty()
                && network.bootstrap.stream()
                        .allMatch(a -> a.endpoint(worlds).ip().isLoopback());
        boolean ipv6 = !network.bootstrap.isEmpty()
                && network.bootstrap.stream()
                        .noneMatch(a -> a.endpoint(worlds).ip().v4());
        return Endpoint.parse(ipv6 ? (local ? "[::1]:0" : "[::]:0") : (local ? "127.0.0.1:0" : "0.0.0.0:0"));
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

    /**
     * Waits for a result until a deadline.
     *
     * @param until the deadline, on the clock of {@link World#elapsed}
     * @return the result, or empty after the deadline
     * @throws StopSignal.Stopped on Ctrl-C
     */
    public <T> Optional<T> await(Pending<T> pending, Duration until) {
        while (true) {
            stop.check();
            Optional<T> value = pending.await(slice(until));
            if (value.isPresent() || isOver(until)) {
                return value;
            }
        }
    }

    /**
     * Waits for a condition until a deadline, and returns whether it was met.
     *
     * @param step waits briefly and returns whether the condition is met
     */
    public boolean await(Step step, Duration until) {
        while (true) {
            stop.check();
            if (step.within(slice(until))) {
                return true;
            }
            if (isOver(until)) {
                return false;
            }
        }
    }

    /** Sleeps until a deadline or a stop request. */
    public void sleepUntil(Duration until) {
        stop.check();
        while (!isOver(until)) {
            Duration left = until.minus(world.elapsed());
            stop.within(left.compareTo(DAY) < 0 ? left : DAY);
            stop.check();
        }
    }

    /** A short wait for a condition, which may be repeated. */
    public interface Step {
        boolean within(Duration time);
    }

    private Duration slice(Duration until) {
        Duration left = until.minus(world.elapsed());
        return left.compareTo(SLICE) < 0 ? (left.isNegative() ? Duration.ZERO : left) : SLICE;
    }

    private boolean isOver(Duration until) {
        return world.elapsed().compareTo(until) >= 0;
    }

    @Override
    public void close() {
        try (claim) {
            close(world, state);
        }
    }

    private static void close(World world, CommandEnvironment.@Nullable State state) {
        try {
            world.close();
        } finally {
            if (state != null) {
                state.close();
            }
        }
    }
}
