package dev.starling.internal.store.state;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.internal.store.disk.OwnerOnly;
import dev.starling.internal.store.disk.SocketPaths;
import java.io.IOException;
import java.net.ConnectException;
import java.net.StandardProtocolFamily;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * The status sockets of one user's running peers. Each process listens on a Unix domain socket in a folder that only
 * its owner can open, and sends its status to every client. This class is thread-safe.
 */
public final class RunningPeers {
    private static final int ANSWER_BYTES_MAX = 4 << 20;
    private static final Duration RETRY_DELAY = Duration.ofMillis(100);
    private static final String SUFFIX = ".sock";

    private final Optional<Path> folder;

    /**
     * Uses the folder for the current user.
     *
     * @param environment the environment variables; without {@code XDG_RUNTIME_DIR}, {@code HOME} and, on Windows,
     *     {@code LOCALAPPDATA}, no peer is found
     */
    public RunningPeers(Map<String, String> environment) {
        folder = HomeFolder.runtime(environment).map(runtime -> runtime.resolve("run"));
    }

    private RunningPeers(Path folder) {
        this.folder = Optional.of(folder);
    }

    /** Returns an instance for the peer that uses this state folder, whichever user runs it. */
    public static RunningPeers inStateFolder(Path state) {
        return new RunningPeers(state.resolve("run"));
    }

    /**
     * The result of querying all peers.
     *
     * @param answers one line from each peer that responded
     * @param problems one sentence for each peer that did not
     */
    public record Survey(List<String> answers, List<String> problems) {}

    /** A running status server. Closing it removes its socket. */
    public interface Answering extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Starts serving this process's status in the background.
     *
     * @param status returns the status as one line; it is called on the server's thread
     * @return empty if the socket cannot be created, for example because the folder is not writable
     */
    public Optional<Answering> serveStatus(Supplier<String> status) {
        if (folder.isEmpty()) {
            return Optional.empty();
        }
        Path file = folder.get().resolve(ProcessHandle.current().pid() + SUFFIX);
        try {
            Files.createDirectories(folder.get(), OwnerOnly.folder(folder.get()));
            Files.deleteIfExists(file);
            ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            SocketPaths.use(file, server::bind);
            Thread.ofPlatform().daemon().name("status").start(() -> serve(server, status));
            return Optional.of(() -> end(server, file));
        } catch (IOException | RuntimeException noSocket) {
            return Optional.empty();
        }
    }

    private static void serve(ServerSocketChannel server, Supplier<String> status) {
        while (server.isOpen()) {
            try (SocketChannel client = server.accept()) {
                ByteBuffer answer = StandardCharsets.UTF_8.encode(status.get() + "\n");
                while (answer.hasRemaining()) {
                    client.write(answer);
                }
            } catch (IOException | RuntimeException goneOrClosed) {
                // Without a free descriptor, accept fails at once. The loop ends when the server is closed.
                LockSupport.parkNanos(RETRY_DELAY.toNanos());
            }
        }
    }

    private static void end(ServerSocketChannel server, Path file) {
        try {
            server.close();
            Files.deleteIfExists(file);
        } catch (IOException left) {
            // The next query finds the socket dead and deletes it.
        }
    }

    /**
     * Queries each peer in the order of the process ids, and deletes the sockets of dead processes. It blocks.
     *
     * @param timeout the time limit for each peer
     */
    public Survey queryStatus(Duration timeout) {
        List<String> answers = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        for (Path socket : sockets(problems)) {
            String process = "process " + String.valueOf(socket.getFileName()).replace(SUFFIX, "");
            try {
                read(socket, timeout)
                        .ifPresentOrElse(
                                answers::add,
                                () -> problems.add(process + " does not answer; it may be suspended or overloaded"));
            } catch (ConnectException dead) {
                delete(socket);
            } catch (IOException e) {
                if (Files.exists(socket)) {
                    problems.add(process + " does not answer: " + e.getMessage());
                }
            }
        }
        return new Survey(answers, problems);
    }

    /** Returns the peer's line, or empty if it is not complete in time. */
    private static Optional<String> read(Path socket, Duration timeout) throws IOException {
        long beganNs = System.nanoTime();
        try (SocketChannel peer = SocketChannel.open(StandardProtocolFamily.UNIX);
                Selector selector = Selector.open()) {
            // A blocking connect would wait for ever at a stopped process whose backlog is full.
            peer.configureBlocking(false);
            SocketPaths.use(socket, peer::connect);
            boolean connected = peer.isConnected();
            SelectionKey key = peer.register(selector, 0);
            ByteBuffer answer = ByteBuffer.allocate(ANSWER_BYTES_MAX);
            while (answer.hasRemaining()) {
                connected = connected || peer.finishConnect();
                if (connected && peer.read(answer) < 0) {
                    String line = StandardCharsets.UTF_8.decode(answer.flip()).toString();
                    return line.endsWith("\n") ? Optional.of(line.strip()) : Optional.empty();
                }
                long leftMs = timeout.minusNanos(System.nanoTime() - beganNs).toMillis();
                if (leftMs <= 0) {
                    break;
                }
                key.interestOps(connected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT);
                selector.select(unused -> {}, leftMs);
            }
            return Optional.empty();
        }
    }

    private List<Path> sockets(List<String> problems) {
        List<Path> found = new ArrayList<>();
        if (folder.isPresent()) {
            try (DirectoryStream<Path> all = Files.newDirectoryStream(folder.get(), "*" + SUFFIX)) {
                all.forEach(found::add);
            } catch (AccessDeniedException e) {
                problems.add("no permission to read " + folder.get() + "; run this as its owner or as root");
            } catch (IOException e) {
                if (Files.isDirectory(folder.get())) {
                    problems.add("cannot read " + folder.get() + ": " + FileProblems.text(e));
                }
            }
        }
        found.sort(Comparator.comparing(path -> String.format("%20s", path.getFileName())));
        return found;
    }

    private static void delete(Path socket) {
        try {
            Files.deleteIfExists(socket);
        } catch (IOException notOurs) {
            // The next query tries again.
        }
    }
}
