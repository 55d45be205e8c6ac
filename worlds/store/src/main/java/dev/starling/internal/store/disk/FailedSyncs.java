package dev.starling.internal.store.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;

/**
 * The files whose last sync in this process has failed. Linux then marks their pages as clean, so the data stays readable and the next
 * sync succeeds without writing it. Only writing the data again lets it reach the disk. This class is thread-safe.
 */
final class FailedSyncs {
    private static final int BUFFER_BYTES = 64 * 1024;
    /** A path would keep its file system alive, which in a simulation belongs to one run. */
    private static final Map<FileSystem, Set<String>> FILES = new WeakHashMap<>();

    private FailedSyncs() {}

    /** Notes a failure, and writes the file again at once if the disk permits, because this process may not retry. */
    static void add(Path file, IOException failure) {
        mark(file, true);
        try {
            repair(file);
        } catch (IOException stillFailing) {
            failure.addSuppressed(stillFailing);
        }
    }

    /** Writes a file over itself if its last sync has failed. */
    static void repair(Path file) throws IOException {
        if (!isMarked(file)) {
            return;
        }
        rewrite(file);
        mark(file, false);
    }

    /** Writes a file over itself, even if it is read-only. */
    static void rewrite(Path file) throws IOException {
        FileTime modified = Files.getLastModifiedTime(file);
        try (FileChannel channel = openForWriting(file)) {
            ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
            for (long position = 0; channel.read(buffer.clear(), position) > 0; ) {
                buffer.flip();
                while (buffer.hasRemaining()) {
                    position += channel.write(buffer, position);
                }
            }
        }
        Files.setLastModifiedTime(file, modified);
    }

    private static FileChannel openForWriting(Path file) throws IOException {
        try {
            return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
        } catch (AccessDeniedException readOnly) {
            PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
            if (view == null) {
                throw new IOException(file + " is read-only, and may not have reached the disk; delete it", readOnly);
            }
            Set<PosixFilePermission> mode = view.readAttributes().permissions();
            view.setPermissions(Set.of(PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE));
            try {
                return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
            } finally {
                view.setPermissions(mode);
            }
        }
    }

    private static synchronized boolean isMarked(Path file) {
        return FILES.getOrDefault(file.getFileSystem(), Set.of()).contains(name(file));
    }

    private static synchronized void mark(Path file, boolean failed) {
        Set<String> files = FILES.computeIfAbsent(file.getFileSystem(), system -> new HashSet<>());
        if (failed) {
            files.add(name(file));
        } else {
            files.remove(name(file));
        }
    }

    private static String name(Path file) {
        return file.toAbsolutePath().toString();
    }
}
