package dev.starling.internal.store.disk;

import dev.starling.internal.host.platform.Renames;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A file that is written under a {@link TemporaryPath}, synced, and only then given its name. After a failure, a kill or a power loss,
 * that name has either its earlier content or the complete new one. An instance belongs to one thread.
 */
public final class StagedFile implements Closeable {
    /** The users who may read the file. */
    public enum Access {
        /** A replaced file keeps its permissions, and a new one follows the umask. */
        DEFAULT,
        OWNER_ONLY
    }

    /** The number of symbolic links that Linux follows. */
    private static final int LINKS_MAX = 40;

    private final Path target;
    private final Path folder;
    private final TemporaryPath temporary;
    private final FileChannel channel;

    /** Starts a file. Closing it before {@link #publish} or {@link #publishNew} discards it. */
    public StagedFile(Path target, Access access) throws IOException {
        if (Files.isDirectory(target)) {
            throw new FileSystemException(target.toString(), null, "it is a folder; name a file in it");
        }
        this.target = target;
        folder = Objects.requireNonNull(target.toAbsolutePath().getParent());
        temporary = TemporaryPath.in(folder);
        try {
            channel = FileChannel.open(
                    temporary.path(),
                    Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                    access == Access.OWNER_ONLY ? OwnerOnly.file(folder) : new FileAttribute<?>[0]);
        } catch (IOException e) {
            temporary.close();
            throw e;
        }
    }

    /**
     * Writes a new file.
     *
     * @throws FileAlreadyExistsException if the name is taken; that file is not changed
     */
    public static void create(Path file, byte[] content, Access access) throws IOException {
        try (StagedFile staged = new StagedFile(file, access)) {
            staged.output().write(content);
            staged.publishNew();
        }
    }

    /** Creates or replaces a file that the user manages. A symbolic link keeps pointing to its target, and a pipe or a device receives the content. */
    public static void replaceTarget(Path given, byte[] content, Access access) throws IOException {
        Path file = followLinks(given);
        if (FileTrees.attributes(given).filter(StagedFile::isPipeOrDevice).isPresent()) {
            Files.write(given, content, StandardOpenOption.WRITE);
        } else {
            replace(file, content, access);
        }
    }

    /** Creates or replaces a file. A symbolic link is itself replaced, so that it cannot redirect the content to another file. */
    public static void replace(Path file, byte[] content, Access access) throws IOException {
        boolean inherits =
                access == Access.DEFAULT && OwnerOnly.isPosix(file) && is(file, BasicFileAttributes::isRegularFile);
        try (StagedFile staged = new StagedFile(file, inherits ? Access.OWNER_ONLY : access)) {
            if (inherits) {
                Files.setPosixFilePermissions(staged.temporary.path(), Files.getPosixFilePermissions(file));
            }
            staged.output().write(content);
            staged.publish();
        }
    }

    /** Returns whether the path is a pipe or a device, which is written to and not replaced. */
    public static boolean isPipeOrDevice(Path given) {
        try {
            return isPipeOrDevice(Files.readAttributes(given, BasicFileAttributes.class));
        } catch (IOException absentOrUnreadable) {
            return false;
        }
    }

    private static boolean isPipeOrDevice(BasicFileAttributes file) {
        return !file.isRegularFile() && !file.isDirectory();
    }

    /** Tests a path without following a link. An error is not taken for absence, because a new file gets other permissions and replaces a link. */
    private static boolean is(Path file, Predicate<BasicFileAttributes> kind) throws IOException {
        return FileTrees.attributes(file, LinkOption.NOFOLLOW_LINKS)
                .filter(kind)
                .isPresent();
    }

    /** Follows symbolic links, even if the final target does not exist yet. */
    private static Path followLinks(Path given) throws IOException {
        Path file = given;
        for (int links = 0; is(file, BasicFileAttributes::isSymbolicLink); links++) {
            if (links == LINKS_MAX) {
                throw new FileSystemException(
                        given.toString(), null, "it is a link that leads to itself; name another file");
            }
            file = file.resolveSibling(Files.readSymbolicLink(file));
        }
        return file;
    }

    /** Returns an unbuffered stream to the file, which the caller must not close. */
    public OutputStream output() {
        return Channels.newOutputStream(channel);
    }

    /** Gives the complete file its name, and replaces a file that has this name. */
    public void publish() throws IOException {
        finish();
        Renames.replace(temporary.path(), target);
        FileSync.folder(folder);
    }

    /**
     * Gives the complete file its name.
     *
     * @throws FileAlreadyExistsException if the name is taken; that file is not changed
     */
    public void publishNew() throws IOException {
        finish();
        try {
            // Unlike a rename, a hard link fails atomically if the name is taken.
            Files.createLink(target, temporary.path());
        } catch (FileAlreadyExistsException taken) {
            throw taken;
        } catch (IOException | UnsupportedOperationException noHardLinks) {
            Renames.toUnusedName(temporary.path(), target);
        }
        // No later run may write to this folder, so the second name goes before the slow sync.
        temporary.close();
        FileSync.folder(folder);
    }

    private void finish() throws IOException {
        channel.force(true);
        channel.close();
    }

    @Override
    public void close() throws IOException {
        try (temporary) {
            channel.close();
        }
    }
}
