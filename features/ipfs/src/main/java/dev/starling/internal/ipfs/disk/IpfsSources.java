package dev.starling.internal.ipfs.disk;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.starling.core.Bytes;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.transfer.disk.FileStamp;
import dev.starling.internal.transfer.disk.FolderTree;
import dev.starling.internal.transfer.disk.VirtualFiles;
import dev.starling.ipfs.Source;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Presents files and folders as content for IPFS. */
final class IpfsSources {
    private IpfsSources() {}

    static Source of(Path path, Predicate<Path> includesHidden) {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class, NOFOLLOW_LINKS);
            if (attributes.isSymbolicLink()) {
                return new Source.Symlink(RawNames.bytesOf(Files.readSymbolicLink(path)));
            }
            if (attributes.isDirectory()) {
                return (Source.Directory) () -> entries(path, includesHidden);
            }
            return regularFile(path, attributes);
        } catch (IOException e) {
            throw cannotRead(path, e);
        }
    }

    static Source.File file(Path path) {
        try {
            return regularFile(path, Files.readAttributes(path, BasicFileAttributes.class));
        } catch (IOException e) {
            throw cannotRead(path, e);
        }
    }

    private static Source.File regularFile(Path path, BasicFileAttributes attributes) throws IOException {
        if (!attributes.isRegularFile()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    path
                            + (attributes.isDirectory()
                                    ? " is a folder, not a file"
                                    : " is a device, pipe or socket, which cannot be served; move it out of the content"));
        }
        byte[] snapshot = VirtualFiles.snapshot(path, attributes.size());
        return snapshot == null ? new DiskFile(path, FileStamp.of(path)) : Source.file(snapshot);
    }

    private static Map<Bytes, Source> entries(Path folder, Predicate<Path> includesHidden) {
        Map<Bytes, Source> entries = new TreeMap<>();
        try (DirectoryStream<Path> all = Files.newDirectoryStream(folder)) {
            for (Path entry : all) {
                Bytes name = RawNames.bytesOf(Objects.requireNonNull(entry.getFileName()));
                if (!FolderTree.isHidden(entry) || includesHidden.test(entry)) {
                    entries.put(name, of(entry, includesHidden));
                }
            }
        } catch (IOException e) {
            throw cannotRead(folder, e);
        } catch (DirectoryIteratorException e) {
            throw cannotRead(folder, Objects.requireNonNull(e.getCause()));
        }
        return entries;
    }

    private static PeerException cannotRead(Path path, IOException e) {
        if (Thread.currentThread().isInterrupted()) {
            return new PeerException(
                    PeerException.Code.INTERRUPTED, "reading " + path + " was interrupted", new InterruptedException());
        }
        return new PeerException(FileProblems.code(e), "cannot read " + path + ": " + FileProblems.text(e), e);
    }

    /** Each read opens the file again, which costs little beside hashing a block, and holds no descriptors for a large tree. */
    private record DiskFile(Path path, FileStamp stamp) implements Source.File {
        @Override
        public String name() {
            return path.toString();
        }

        @Override
        public long bytes() {
            return stamp.bytes();
        }

        @Override
        public void read(long offset, ByteBuffer into) {
            try (FileChannel channel = FileChannel.open(path)) {
                for (long position = offset; into.hasRemaining(); ) {
                    int count = channel.read(into, position);
                    if (count < 0) {
                        throw new PeerException(
                                PeerException.Code.STORAGE,
                                path
                                        + " has become shorter since it was first read; add it again when it no longer changes");
                    }
                    position += count;
                }
            } catch (IOException e) {
                throw cannotRead(path, e);
            }
        }

        @Override
        public void checkUnchanged() {
            try {
                if (!FileStamp.of(path).hasSameContent(stamp)) {
                    throw new PeerException(
                            PeerException.Code.STORAGE,
                            path + " has changed while it was read; add it when it no longer changes");
                }
            } catch (IOException e) {
                throw cannotRead(path, e);
            }
        }
    }
}
