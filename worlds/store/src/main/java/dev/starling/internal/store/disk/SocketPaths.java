package dev.starling.internal.store.disk;

import dev.starling.internal.host.platform.Platform;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Binds and connects Unix sockets whose paths may be too long for {@code sockaddr_un}. */
public final class SocketPaths {
    private static final int PATH_BYTES_MAX = Platform.current().socketPathBytesMax();

    /** The longest name of a socket that fits behind the link to its folder. */
    public static final int NAME_BYTES_MAX = 64;

    /** A bind or a connect. */
    public interface Operation {
        void apply(UnixDomainSocketAddress address) throws IOException;
    }

    private SocketPaths() {}

    /** Runs the operation. A long path is reached through a link to its folder, which exists only meanwhile. */
    public static void use(Path socket, Operation operation) throws IOException {
        Path folder = socket.toAbsolutePath().getParent();
        if (fits(socket) || folder == null) {
            operation.apply(UnixDomainSocketAddress.of(socket));
            return;
        }
        Path temporary = createPrivateFolder(String.valueOf(socket.getFileName()));
        Path link = temporary.resolve("d");
        try {
            link(link, folder);
            operation.apply(UnixDomainSocketAddress.of(link.resolve(socket.getFileName())));
        } finally {
            Files.deleteIfExists(link);
            Files.delete(temporary);
        }
    }

    private static void link(Path link, Path folder) throws IOException {
        try {
            Files.createSymbolicLink(link, folder);
        } catch (IOException e) {
            // On Windows, a link needs a privilege.
            throw new IOException(
                    "its path is longer than " + PATH_BYTES_MAX
                            + " bytes, and no link to it can be created; use a shorter path",
                    e);
        }
    }

    /** Returns whether {@link #use} can reach a path. */
    public static boolean isUsable(Path socket) {
        return fits(socket)
                || String.valueOf(socket.getFileName()).getBytes(StandardCharsets.UTF_8).length <= NAME_BYTES_MAX;
    }

    private static boolean fits(Path path) {
        return path.toString().getBytes(StandardCharsets.UTF_8).length <= PATH_BYTES_MAX;
    }

    /** Creating a folder fails if its name is taken, so the name need not be secret. */
    private static Path createPrivateFolder(String socketName) throws IOException {
        IOException failure = new IOException(
                "its path is too long for a Unix socket, and no temporary folder can hold a link to it");
        String name = "starling-" + Long.toHexString(ThreadLocalRandom.current().nextLong());
        for (String parent : List.of(System.getProperty("java.io.tmpdir"), "/tmp", "/dev/shm", "/var/tmp")) {
            Path candidate = Path.of(parent, name);
            try {
                if (fits(candidate.resolve("d").resolve(socketName))) {
                    return Files.createDirectory(candidate, OwnerOnly.folder(candidate));
                }
            } catch (IOException unusable) {
                failure.addSuppressed(unusable);
            }
        }
        throw failure;
    }
}
