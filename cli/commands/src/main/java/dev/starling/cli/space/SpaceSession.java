package dev.starling.cli.space;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.StopSignal;
import dev.starling.cli.frame.StoppableCall;
import dev.starling.cli.session.DiscoveryOptions;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.net.StateFolder;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.host.LocalService;
import dev.starling.node.host.RunningPeers;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.UserFolders;
import dev.starling.node.spaces.HeldSpaces;
import dev.starling.peer.PeerException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A command's access to the spaces of the profile or of a state folder. It asks the process that holds them. If there is none, it opens a
 * peer and serves the other commands, until it ends or {@code up} starts. This class is thread-safe.
 */
public final class SpaceSession implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** The time for another process to start, or to give the spaces up. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    /** A stopped command still gives its rooms half a second to tell their browsers and the other members. */
    private static final int POLLS_AFTER_STOP = 25;

    private record Own(@Nullable StateFolder folder, HostSession host, SpaceService service) {}

    private final CliCommand command;
    private final Shell shell;
    private final Console console;
    private final HostSettings settings;
    private final DiscoveryOptions network;
    private final StopSignal stop;
    private final Optional<UserFolders> profile;
    private final Path folder;
    private final List<CompletableFuture<Boolean>> requests = new ArrayList<>();
    private @Nullable Own own;
    private volatile boolean closed;

    /** Creates a session and installs the signal handlers. It opens nothing before it is used. */
    public SpaceSession(CliCommand command, Console console, HostSettings settings, DiscoveryOptions network) {
        this.command = command;
        this.console = console;
        this.settings = settings;
        this.network = network;
        shell = command.shell();
        if (settings.hasKey()) {
            throw command.usage("spaces belong to the profile's identity or to a state folder; leave out --key");
        }
        Path state = settings.state();
        profile = state == null ? Optional.of(UserFolders.required(shell.environment())) : Optional.empty();
        folder = state == null ? HeldSpaces.folderIn(profile.orElseThrow()) : state;
        stop = shell.handleSignals();
    }

    public StopSignal stop() {
        return stop;
    }

    /** Returns the state folder of the spaces. */
    public Path folder() {
        return folder;
    }

    /** Returns a request with the command's timeout. */
    public static Message request(String verb, Duration timeout, List<String> arguments) {
        List<String> all = new ArrayList<>(List.of(String.valueOf(timeout.toMillis())));
        all.addAll(arguments);
        return new Message(verb, all);
    }

    /** Runs a request so that Ctrl-C ends the wait. It prints the results and the notes, and passes other events on. */
    public void call(Message request, Consumer<Message> events) {
        StoppableCall.of(Thread::startVirtualThread, stop, () -> {
            callNow(request, events);
            return true;
        });
    }

    /** Keeps a lasting request running in the background, in whichever process holds the spaces. A failure stops the command. */
    public void follow(Supplier<Message> request, Consumer<Message> events) {
        Thread.ofVirtual().name("space").start(() -> {
            while (!closed) {
                try {
                    callNow(request.get(), events);
                } catch (RuntimeException e) {
                    if (!closed && !(e instanceof PeerException ended && ended.code() == PeerException.Code.CLOSED)) {
                        stop.because(e);
                        return;
                    }
                }
                pause();
            }
        });
        Thread.ofVirtual().name("space handover").start(() -> {
            while (!stop.within(POLL_INTERVAL.multipliedBy(5)) && !closed) {
                if (isHolding() && others().stream().anyMatch(SpaceSession::isUp)) {
                    release();
                }
            }
        });
    }

    /** Like {@link #call}, also after a stop has been requested. */
    public void callNow(Message request, Consumer<Message> events) {
        long beganNs = System.nanoTime();
        while (true) {
            try {
                if (!tryOthers(request, events, holders())) {
                    send(hold(request), request, events);
                }
                return;
            } catch (PeerException e) {
                if (!isUnavailable(e) || closed) {
                    throw e;
                }
                if (System.nanoTime() - beganNs > PATIENCE.toNanos()) {
                    throw new CommandFailed(String.valueOf(e.getMessage()));
                }
                pause();
            }
        }
    }

    /** Runs a request in a seed of this user, or in that of the state folder. */
    void callSeed(Message request) {
        List<LocalService> seeds = RunningPeers.sockets(shell.environment(), settings.state()).stream()
                .map(socket -> LocalService.at(socket, SpaceService.NAME_AT_SEED))
                .toList();
        if (!StoppableCall.of(Thread::startVirtualThread, stop, () -> tryOthers(request, _ -> {}, seeds))) {
            throw new CommandFailed("no seed of yours runs here; start it, or name a service's folder with --state");
        }
    }

    private List<LocalService> holders() {
        if (isHolding()) {
            return List.of();
        }
        List<Path> sockets = profile.map(folders -> {
                    try (RunningCommands running = new RunningCommands(folders)) {
                        return running.others().stream()
                                .flatMap(other -> running.socketOf(other).stream())
                                .toList();
                    }
                })
                .orElseGet(() -> RunningPeers.sockets(shell.environment(), folder));
        return sockets.stream()
                .map(socket -> LocalService.at(socket, SpaceService.NAME))
                .toList();
    }

    private boolean tryOthers(Message request, Consumer<Message> events, List<LocalService> services) {
        for (LocalService service : services) {
            try {
                send(service, request, events);
                return true;
            } catch (PeerException e) {
                if (!isUnavailable(e)) {
                    throw e;
                }
            }
        }
        return false;
    }

    private void send(LocalService service, Message request, Consumer<Message> events) {
        CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
        synchronized (requests) {
            requests.add(cancelled);
        }
        try {
            service.serve(
                    request,
                    event -> {
                        switch (event.verb()) {
                            case SpaceRequest.RESULT -> console.out().lineNow(event.argument(console.json() ? 0 : 1));
                            case SpaceRequest.NOTE -> console.note(event.argument(0));
                            default -> events.accept(event);
                        }
                    },
                    cancelled);
        } finally {
            cancelled.complete(true);
            synchronized (requests) {
                requests.removeIf(CompletableFuture::isDone);
            }
        }
    }

    private static boolean isUnavailable(PeerException failure) {
        return failure.subcode().equals(Optional.of(LocalService.UNAVAILABLE));
    }

    private List<RunningCommand> others() {
        return profile.map(folders -> {
                    try (RunningCommands running = new RunningCommands(folders)) {
                        return running.others();
                    }
                })
                .orElse(List.of());
    }

    private static boolean isUp(RunningCommand other) {
        return other.rank() == RunningCommand.Rank.UP;
    }

    private synchronized boolean isHolding() {
        return own != null;
    }

    private synchronized LocalService hold(Message request) {
        if (own != null) {
            return own.service();
        }
        if (closed || others().stream().anyMatch(SpaceSession::isUp)) {
            throw LocalService.unavailable(
                    "'starling up' does not share the spaces; it may be suspended, or need a restart after an upgrade");
        }
        if (!Files.exists(folder) && !request.is("create") && !request.is("join")) {
            return request.is("list")
                    ? (_, _, _) -> {}
                    : (_, _, _) -> {
                        throw new CommandFailed("there are no spaces in " + folder + "; see 'starling space --help'");
                    };
        }
        if (profile.filter(folders -> !folders.hasIdentity()).isPresent()) {
            throw new CommandFailed("this user has no identity yet; create one with 'starling init'");
        }
        profile.ifPresent(folders -> folders.create(folder));
        Own opened = open(lockFolder());
        own = opened;
        return opened.service();
    }

    /** Returns null for the folder of {@code --state}, which the host opens itself. */
    private @Nullable StateFolder lockFolder() {
        try {
            StateFolder locked = StateFolder.open(folder, console::note);
            if (profile.isPresent()) {
                return locked;
            }
            locked.close();
            return null;
        } catch (PeerException inUse) {
            throw LocalService.unavailable(String.valueOf(inUse.getMessage()));
        }
    }

    private Own open(@Nullable StateFolder locked) {
        HostSession host = null;
        try {
            host = new HostSession.Builder(shell, console, settings)
                    .server()
                    .stoppedBy(stop)
                    .open(options -> {
                        network.apply(options);
                        Optional.ofNullable(locked).ifPresent(state -> options.store(state.store()));
                    });
            if (!host.hasLastingIdentity()) {
                throw new CommandFailed("a bootstrap peer has this profile's identity; name another one");
            }
            host.share().ifPresent(share -> share.onTakeover(() -> {}));
            network.joinDht(host.peer());
            HeldSpaces held = new HeldSpaces(host.peer(), Optional.empty(), console::note);
            SpaceService service = new SpaceService(held);
            String name = command.fullName().substring("starling ".length());
            host.showStatus(name, Optional::empty, Map.of(SpaceService.NAME, service));
            return new Own(locked, host, service);
        } catch (RuntimeException e) {
            try (locked;
                    HostSession _ = host) {
                throw e;
            }
        }
    }

    /** Waits for the actions of other commands, unless this one was stopped. */
    private synchronized void release() {
        Own held = own;
        if (held != null) {
            for (int polls = 0; !held.service().tryToClose(); polls++) {
                if (polls >= POLLS_AFTER_STOP && stop.within(Duration.ZERO)) {
                    break;
                }
                shell.statusLine().show("waiting for another command that uses the spaces …");
                LockSupport.parkNanos(POLL_INTERVAL.toNanos() / 10);
            }
            own = null;
            try (StateFolder _ = held.folder()) {
                held.host().close();
            }
        }
    }

    private static void pause() {
        LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }

    @Override
    public void close() {
        closed = true;
        synchronized (requests) {
            List.copyOf(requests).forEach(request -> request.complete(true));
        }
        release();
    }
}
