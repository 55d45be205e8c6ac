package dev.starling.net;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;
import java.util.UUID;

/**
 * Writes output files that a user has named. A symbolic link keeps pointing to its target, and a pipe or a device
 * receives the content instead of being replaced. The methods are thread-safe and block on the disk.
 */
public final class OutputFile {
    private static final Set<PosixFilePermission> OWNER = PosixFilePermissions.fromString("rw-------");
    private static final boolean POSIX =
            FileSystems.getDefault().supportedFileAttributeViews().contains("posix");
    /** The number of symbolic links that Linux follows. */
    private static final int LINKS_MAX = 40;

    private OutputFile() {}

    /**
     * Replaces a file atomically and keeps its permissions. A reader sees either the old or the new content, even after
     * a crash.
     *
     * @throws IOException if the path is a folder or cannot be written
     */
    public static void replace(Path given, byte[] content) throws IOException {
        replace(given, content, false);
    }

    /** Like {@link #replace(Path, byte[])}, but makes the file readable only by its owner. */
    static void replaceSecret(Path given, byte[] content) throws IOException {
        replace(given, content, true);
    }

    /** Returns whether the path is a pipe or a device, which is written to and not replaced. */
    static boolean isPipeOrDevice(Path given) {
        return Files.exists(given) && !Files.isRegularFile(given) && !Files.isDirectory(given);
    }

    private static void replace(Path given, byte[] content, boolean secret) throws IOException {
        refuseFolder(given);
        if (isPipeOrDevice(given)) {
            try (OutputStream out = Files.newOutputStream(given, StandardOpenOption.WRITE)) {
                out.write(content);
            }
            return;
        }
        Path file = target(given);
        // The name is random, because the target's name with a suffix could be another file of the user.
        Path next = file.resolveSibling(".starling-" + UUID.randomUUID() + ".new");
        try {
            fill(next, content, secret);
            if (!secret && Files.exists(file) && POSIX) {
                Files.setPosixFilePermissions(next, Files.getPosixFilePermissions(file));
            }
            Files.move(next, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException e) {
            Files.deleteIfExists(next);
            throw e;
        }
    }

    private static void fill(Path next, byte[] content, boolean secret) throws IOException {
        Set<StandardOpenOption> creating = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        try (FileChannel channel = secret && POSIX
                ? FileChannel.open(next, creating, PosixFilePermissions.asFileAttribute(OWNER))
                : FileChannel.open(next, creating)) {
            ByteBuffer bytes = ByteBuffer.wrap(content);
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
            channel.force(true);
        }
    }

    static void refuseFolder(Path given) throws IOException {
        if (Files.isDirectory(given)) {
            throw new FileSystemException(given.toString(), null, "it is a folder; name a file in it");
        }
    }

    /** Follows symbolic links, even if the final target does not exist yet. */
    private static Path target(Path given) throws IOException {
        Path file = given;
        for (int links = 0; Files.isSymbolicLink(file); links++) {
            if (links == LINKS_MAX) {
                throw new FileSystemException(
                        given.toString(), null, "it is a link that leads to itself; name another file");
            }
            file = file.resolveSibling(Files.readSymbolicLink(file));
        }
        return file;
    }
}
