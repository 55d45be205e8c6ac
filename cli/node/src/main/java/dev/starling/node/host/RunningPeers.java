package dev.starling.node.host;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.node.control.ControlChannel;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.control.ControlSocket;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.RunningCommands;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The folders through which {@code starling status} finds all hosts and seeds of a user, whatever their profile. A process has one control
 * socket: in its profile, or else in its state folder, or else in the user's runtime folder. If the socket is not in the runtime folder, a
 * file there names it.
 */
public final class RunningPeers {
    private static final String FOLDER = "run";
    private static final String SOCKET = ".control";

    /** This is a text file, because a symbolic link needs a privilege on Windows. */
    private static final String LINK = ".link";

    private static final String ENTRIES = "*{" + SOCKET + "," + LINK + "}";

    private RunningPeers() {}

    /**
     * The response of one process.
     *
     * @param lines its JSON events
     * @param otherProfile whether its contacts and tunnels are those of another profile than the caller's
     * @param problem a sentence if it did not respond
     */
    public record Response(List<String> lines, boolean otherProfile, Optional<String> problem) {
        private static Response failed(String problem) {
            return new Response(List.of(), false, Optional.of(problem));
        }
    }

    /** This process's entry. The command works without one, so failures are ignored. This class is thread-safe. */
    static final class Entry implements Registration {
        private final String name = String.valueOf(ProcessHandle.current().pid());
        private final Optional<Path> runtime;
        private final ControlServer server;
        private @Nullable ControlSocket socket;
        private @Nullable Path target;
        private boolean closed;

        Entry(Map<String, String> environment, ControlServer server) {
            runtime = runtimeFolder(environment);
            this.server = server;
        }

        /** Names a socket that the process already has. */
        synchronized void linkTo(Path file) {
            if (!closed && !file.equals(target)) {
                remove();
                writeLink(file);
            }
        }

        /** Opens a socket, preferably in the state folder, where {@code status --state} finds it. Only this user and root can connect. */
        synchronized void listen(@Nullable Path state) {
            if (closed || socket != null) {
                return;
            }
            remove();
            if (state != null && listenIn(state.resolve(FOLDER))) {
                writeLink(state.resolve(FOLDER).resolve(name + SOCKET));
            } else {
                runtime.ifPresent(this::listenIn);
            }
        }

        private boolean listenIn(Path folder) {
            try {
                Files.deleteIfExists(create(folder).resolve(name + SOCKET));
                socket = ControlSocket.listen(folder.resolve(name + SOCKET), server::serve);
                return true;
            } catch (IOException | PeerException unusable) {
                return false;
            }
        }

        private void writeLink(Path file) {
            try {
                if (runtime.isPresent()) {
                    Files.writeString(create(runtime.get()).resolve(name + LINK), file.toAbsolutePath() + "\n");
                    target = file;
                }
            } catch (IOException unusable) {
                // The profile or the state folder still leads to the socket.
            }
        }

        private static Path create(Path folder) throws IOException {
            return Files.createDirectories(folder, OwnerOnly.folder(folder));
        }

        private void remove() {
            if (socket != null) {
                socket.close();
            }
            if (target != null) {
                runtime.ifPresent(folder -> delete(folder.resolve(name + LINK)));
            }
            socket = null;
            target = null;
        }

        @Override
        public synchronized void close() {
            closed = true;
            remove();
        }
    }

    /**
     * Opens the control socket of a process that does not use a profile's identity, until the result is closed.
     *
     * @param status returns the process's JSON event, on any thread
     */
    public static Registration serve(Map<String, String> environment, @Nullable Path state, Supplier<String> status) {
        return serve(environment, state, status, Map.of());
    }

    /** Like {@link #serve(Map, Path, Supplier)}, with services for the user's other commands, by name. */
    public static Registration serve(
            Map<String, String> environment,
            @Nullable Path state,
            Supplier<String> status,
            Map<String, LocalService> services) {
        ControlServer server =
                new ControlServer("process " + ProcessHandle.current().pid());
        server.offer(services);
        server.status(() -> List.of(status.get()));
        Entry entry = new Entry(environment, server);
        entry.listen(state);
        return entry;
    }

    /** Returns the control sockets of the process that uses a state folder, or else of this user's hosts and seeds. Some may be abandoned. */
    public static List<Path> sockets(Map<String, String> environment, @Nullable Path state) {
        Optional<Path> folder = state == null ? runtimeFolder(environment) : Optional.of(state.resolve(FOLDER));
        List<Path> sockets = new ArrayList<>();
        if (folder.isPresent()) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(folder.get(), ENTRIES)) {
                all.forEach(entry -> socketOf(entry).ifPresent(sockets::add));
            } catch (IOException missingOrForeign) {
                // No process can be asked.
            }
        }
        return sockets;
    }

    /** A service or a container may have a profile but no home folder. */
    private static Optional<Path> runtimeFolder(Map<String, String> environment) {
        return HomeFolder.runtime(environment)
                .or(() -> UserFolders.of(environment).map(UserFolders::data))
                .map(folder -> folder.resolve(FOLDER));
    }

    /**
     * Asks the processes for their status, all at once, and deletes the entries whose socket refuses connections. Those of the caller's profile come first.
     *
     * @param state asks only the process that uses this state folder; null asks all processes of this user
     */
    public static List<Response> query(Map<String, String> environment, @Nullable Path state, Duration timeout) {
        Query query = new Query(timeout);
        if (state != null) {
            query.askFolder(state.resolve(FOLDER));
        } else {
            UserFolders.of(environment).ifPresent(query::askProfile);
            runtimeFolder(environment).ifPresent(query::askFolder);
            // A system service of this user has no XDG_RUNTIME_DIR.
            HomeFolder.runtime(Map.of("HOME", environment.getOrDefault("HOME", "")))
                    .ifPresent(folder -> query.askFolder(folder.resolve(FOLDER)));
        }
        return query.responses.stream().map(CompletableFuture::join).toList();
    }

    private static final class Query {
        private final Duration timeout;
        private final List<CompletableFuture<Response>> responses = new ArrayList<>();

        /** The folders and the sockets, each of which several paths may lead to. */
        private final Set<Path> asked = new HashSet<>();

        private @Nullable Path profile;

        Query(Duration timeout) {
            this.timeout = timeout;
        }

        void askProfile(UserFolders folders) {
            profile = canonical(folders.running());
            try (RunningCommands running = new RunningCommands(folders)) {
                for (RunningCommand other : running.others()) {
                    running.socketOf(other).ifPresent(socket -> ask(other.command(), socket, false, () -> {}));
                }
            }
        }

        void askFolder(Path folder) {
            if (!asked.add(canonical(folder))) {
                return;
            }
            List<Path> entries = new ArrayList<>();
            try (DirectoryStream<Path> all = Files.newDirectoryStream(folder, ENTRIES)) {
                all.forEach(entries::add);
            } catch (AccessDeniedException e) {
                fail("no permission to read " + folder + "; run this as its owner or as root");
            } catch (IOException e) {
                if (Files.isDirectory(folder)) {
                    fail("cannot read " + folder + ": " + FileProblems.text(e));
                }
            }
            entries.sort(Comparator.comparing(entry -> String.format("%20s", processId(entry))));
            for (Path entry : entries) {
                socketOf(entry).ifPresent(socket -> {
                    boolean otherProfile = !socket.toString().endsWith(SOCKET)
                            && !Objects.equals(canonical(socket).getParent(), profile);
                    ask("process " + processId(entry), socket, otherProfile, () -> delete(entry));
                });
            }
        }

        private void fail(String problem) {
            responses.add(CompletableFuture.completedFuture(Response.failed(problem)));
        }

        private void ask(String process, Path socket, boolean otherProfile, Runnable ifDead) {
            if (asked.add(canonical(socket))) {
                CompletableFuture<Response> response = new CompletableFuture<>();
                responses.add(response);
                Thread.startVirtualThread(() -> response.complete(request(process, socket, otherProfile, ifDead)));
            }
        }

        private Response request(String process, Path socket, boolean otherProfile, Runnable ifDead) {
            // This request is the same in all versions of the protocol.
            Message request = ControlProtocol.wrap(Message.of(ControlProtocol.STATUS), ControlProtocol.VERSION_MIN);
            try (ControlChannel channel = ControlChannel.connect(socket)) {
                Message response = channel.request(request, ControlProtocol.OK, event -> {}, timeout);
                return new Response(response.arguments(), otherProfile, Optional.empty());
            } catch (PeerException e) {
                boolean dead = ControlChannel.isAbandoned(e);
                if (dead) {
                    ifDead.run();
                }
                // A missing socket proves nothing: a process in a container has other paths and other process ids.
                if (dead || !Files.exists(socket)) {
                    return new Response(List.of(), otherProfile, Optional.empty());
                }
                return Response.failed(process + " does not answer"
                        + (e.code() == PeerException.Code.TIMEOUT
                                ? "; it may be suspended or overloaded"
                                : ": " + e.getMessage()));
            }
        }
    }

    private static String processId(Path entry) {
        String name = String.valueOf(entry.getFileName());
        return name.substring(0, name.lastIndexOf('.'));
    }

    /** Returns empty for a link that is just being written or removed. */
    private static Optional<Path> socketOf(Path entry) {
        if (!entry.toString().endsWith(LINK)) {
            return Optional.of(entry);
        }
        try {
            String line = Files.readString(entry);
            return line.endsWith("\n") ? Optional.of(Path.of(line.substring(0, line.length() - 1))) : Optional.empty();
        } catch (IOException | InvalidPathException e) {
            return Optional.empty();
        }
    }

    private static Path canonical(Path path) {
        try {
            return path.toRealPath();
        } catch (IOException missing) {
            return path;
        }
    }

    private static void delete(Path entry) {
        try {
            Files.deleteIfExists(entry);
        } catch (IOException notOurs) {
            // The next query tries again.
        }
    }
}
