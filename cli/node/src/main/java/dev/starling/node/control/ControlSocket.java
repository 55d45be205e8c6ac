package dev.starling.node.control;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.SocketPaths;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** A listening Unix socket that only its owner can open. This class is thread-safe. */
public final class ControlSocket implements AutoCloseable {
    /** The kernel lowers this to its own maximum. */
    private static final int BACKLOG = 4096;

    /** The pause after a failed accept, which usually means that the process has no file descriptor left. */
    private static final Duration ACCEPT_PAUSE = Duration.ofMillis(100);

    private final Path file;
    private final ServerSocketChannel server;

    private ControlSocket(Path file, ServerSocketChannel server) {
        this.file = file;
        this.server = server;
    }

    /**
     * Starts listening. The socket's folder becomes private first, because a socket has the permissions of the umask for a moment.
     *
     * @param handler serves each connection on a thread of its own, and must close it
     * @throws PeerException with {@code STORAGE} if the socket cannot be created
     */
    public static ControlSocket listen(Path file, Consumer<ControlChannel> handler) {
        try {
            restrict(file.resolveSibling("."), "rwx------");
            ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
            ControlSocket socket = new ControlSocket(file, server);
            try {
                SocketPaths.use(file, address -> server.bind(address, BACKLOG));
                restrict(file, "rw-------");
            } catch (IOException e) {
                socket.close();
                throw e;
            }
            Thread.ofPlatform().daemon().name("control socket").start(() -> socket.accept(handler));
            return socket;
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot create the socket " + file + ": " + FileProblems.text(e), e);
        } catch (UnsupportedOperationException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "this system has no Unix sockets, which Windows has had since 2018; update it",
                    e);
        }
    }

    private static void restrict(Path path, String permissions) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(path, PosixFileAttributeView.class);
        if (view != null) {
            view.setPermissions(PosixFilePermissions.fromString(permissions));
        }
    }

    private void accept(Consumer<ControlChannel> handler) {
        while (server.isOpen()) {
            try {
                ControlChannel channel = new ControlChannel(server.accept());
                Thread.ofVirtual().name("control").start(() -> handler.accept(channel));
            } catch (IOException closedOrTemporary) {
                LockSupport.parkNanos(ACCEPT_PAUSE.toNanos());
            }
        }
    }

    public Path file() {
        return file;
    }

    /** Returns whether the socket's file still exists, without which no process can connect. */
    public boolean isReachable() {
        return Files.exists(file);
    }

    /** Stops listening and removes the socket. Accepted connections stay open. */
    @Override
    public void close() {
        try {
            server.close();
            Files.deleteIfExists(file);
        } catch (IOException e) {
            // The next process that looks into the folder removes the socket.
        }
    }
}
