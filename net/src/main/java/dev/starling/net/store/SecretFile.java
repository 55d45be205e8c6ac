package dev.starling.net.store;

import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Writes and checks files that only their owner may read. They are created with mode 0600 and synced before a method
 * returns.
 */
public final class SecretFile {
    private static final Set<PosixFilePermission> OWNER =
            Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE);
    private static final Set<StandardOpenOption> CREATING =
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);

    private SecretFile() {}

    /**
     * Checks a file's owner and permissions.
     *
     * @throws PeerException with STORAGE, and the command that fixes it, if other users have access or another user
     *     owns the file
     */
    public static void requirePrivate(Path file) throws IOException {
        if (!Files.getFileStore(file).supportsFileAttributeView("posix")) {
            return;
        }
        FileOwner owner = FileOwner.of(file);
        if (!owner.isMe()) {
            throw refused(file, "belongs to " + owner.name() + ", not to you", "chown \"$USER\" " + file);
        }
        Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (!OWNER.containsAll(mode)) {
            throw refused(
                    file,
                    "can be used by others (mode " + PosixFilePermissions.toString(mode) + ")",
                    "chmod 600 " + file);
        }
    }

    private static PeerException refused(Path file, String why, String command) {
        return new PeerException(
                PeerException.Code.STORAGE,
                "the secret key " + file + " " + why + "; generate a new key if it may have been exposed, or else run: "
                        + command);
    }

    /**
     * Writes a new file.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the file exists; it is not changed
     */
    public static void create(Path file, byte[] content) throws IOException {
        FileChannel channel = FileChannel.open(file, CREATING, DiskFolder.ownerOnly("rw-------"));
        try (channel) {
            fill(channel, content);
        } catch (IOException e) {
            // A partial key file is worse than none.
            Files.deleteIfExists(file);
            throw e;
        }
        folder(file).force();
    }

    /** Creates or replaces a file atomically. A crash leaves either the old or the new content. */
    public static void replace(Path file, byte[] content) throws IOException {
        Path next = file.resolveSibling(file.getFileName() + ".new");
        // A leftover from a crash is deleted, so that the new file certainly has the right mode.
        Files.deleteIfExists(next);
        try (FileChannel channel = FileChannel.open(next, CREATING, DiskFolder.ownerOnly("rw-------"))) {
            fill(channel, content);
        }
        Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        folder(file).force();
    }

    private static void fill(FileChannel channel, byte[] content) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        while (bytes.hasRemaining()) {
            channel.write(bytes);
        }
        channel.force(true);
    }

    private static DiskFolder folder(Path file) {
        Path absolute = file.toAbsolutePath();
        Path above = absolute.getParent();
        return new DiskFolder(above == null ? absolute : above);
    }
}
