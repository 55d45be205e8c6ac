package dev.starling.cli.session;

import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Durations;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TlsFiles;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A command's libp2p host, with waits that Ctrl-C ends. Closing it shuts streams and connections down gracefully. */
public final class HostSession implements AutoCloseable {
    /** Phrases in an error message that indicate a timeout. */
    private static final List<String> TIMEOUT_PHRASES = List.of("in time", "too long", " yet");

    /** Phrases in an error message that already give a remedy. */
    private static final List<String> REMEDY_PHRASES = List.of("--bootstrap", "bootstrap peer");

    /** An attempt that fails sooner was refused, and with less time left no new attempt is made. */
    private static final Duration ATTEMPT_MIN = Duration.ofSeconds(5);

    private final Shell shell;
    private final StopSignal stop;
    private final World world;
    private final CommandEnvironment.@Nullable State state;
    private final Peer peer;
    private final AtomicBoolean closing;

    private HostSession(
            Shell shell,
            StopSignal stop,
            World world,
            CommandEnvironment.@Nullable State state,
            Peer peer,
            AtomicBoolean closing) {
        this.shell = shell;
        this.stop = stop;
        this.world = world;
        this.state = state;
        this.peer = peer;
        this.closing = closing;
    }

    /** Opens a host and installs the signal handlers. */
    public static HostSession open(Shell shell, Console console, HostSettings settings, Consumer<PeerOptions> more) {
        return open(shell, console, settings, new TlsFiles(null, null, settings.trust), /* serves= */ false, more);
    }

    /**
     * Opens a host for a long-running server, with TLS files. A failure with one client is logged and does not stop it.
     */
    public static HostSession serving(
            Shell shell, Console console, HostSettings settings, TlsFiles files, Consumer<PeerOptions> more) {
        return open(shell, console, settings, files, /* serves= */ true, more);
    }

    private static HostSession open(
            Shell shell,
            Console console,
            HostSettings settings,
            TlsFiles files,
            boolean serves,
            Consumer<PeerOptions> more) {
        StopSignal stop = new StopSignal();
        shell.worlds().signalsTo(stop);
        CommandEnvironment.State state =
                settings.state == null ? null : shell.worlds().state(settings.state, console::note);
        AtomicBoolean closing = new AtomicBoolean();
        // A failed handler ends the command, unless it is a server. Failures during shutdown are only logged.
        World world = shell.worlds()
                .open(
                        problem -> {
                            if (serves || closing.get()) {
                                console.note(problem);
                            } else {
                                stop.because(new CommandFailed(problem));
                            }
                        },
                        () -> stop.because(PeerSession.broken()),
                        files);
        try {
            Identity identity = settings.identity != null
                    ? settings.identity
                    : shell.worlds().identity(settings.key, state, world);
            Peer peer = world.peer(identity, options -> {
                options.srp(false)
                        .listenByDefault(false)
                        .security(settings.security)
                        .onWrongBootstrap(console::note);
                if (state != null) {
                    options.store(state.store());
                }
                more.accept(options);
            });
            return new HostSession(shell, stop, world, state, peer, closing);
        } catch (RuntimeException | Error e) {
            close(world, state);
            throw e;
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
        boolean showStatus = shell.errIsTerminal();
        if (showStatus) {
            Console.write(shell, "connecting to " + TerminalText.inline(address.toString()) + " …");
        }
        Duration began = world.elapsed();
        try {
            Connection connection = await("connect", () -> connectWithRetries(world, peer, address, settings.timeout));
            return new TimedConnection(connection, world.elapsed().minus(began));
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.UNREACHABLE) {
                throw e;
            }
            String reason = String.valueOf(e.getMessage());
            throw new CommandFailed(reason + advice(reason, settings.timeout));
        } finally {
            if (showStatus) {
                Console.write(shell, Progress.CLEAR);
            }
        }
    }

    /** Repeats connection attempts, each with its own timeout, until the overall timeout. */
    static Connection connectWithRetries(World world, Peer peer, Multiaddr address, Duration timeout) {
        Duration end = world.elapsed().plus(timeout);
        PeerException late = null;
        for (Duration left = timeout; ; left = end.minus(world.elapsed())) {
            Duration began = world.elapsed();
            try {
                return peer.connect(List.of(address), left);
            } catch (PeerException e) {
                boolean waited = world.elapsed().minus(began).compareTo(ATTEMPT_MIN) >= 0;
                if (!waited || e.code() != PeerException.Code.UNREACHABLE) {
                    throw late == null || e.code() != PeerException.Code.UNREACHABLE ? e : late;
                }
                if (end.minus(world.elapsed()).compareTo(ATTEMPT_MIN) < 0) {
                    throw e;
                }
                late = e;
            }
        }
    }

    /** Returns a remedy, unless the reason already contains one. */
    private static String advice(String reason, Duration limit) {
        if (REMEDY_PHRASES.stream().anyMatch(reason::contains)) {
            return "";
        }
        if (TIMEOUT_PHRASES.stream().anyMatch(reason::contains)) {
            return "; wait longer than " + Durations.text(limit) + " with --timeout";
        }
        return reason.contains("refused: nothing") ? "; check the address, and that the host runs" : "";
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

    private static void close(World world, CommandEnvironment.@Nullable State state) {
        try {
            world.close();
        } finally {
            if (state != null) {
                state.close();
            }
        }
    }

    @Override
    public void close() {
        closing.set(true);
        close(world, state);
    }
}
