package dev.starling.net.files;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.net.FileProblems;
import dev.starling.net.disk.UserPaths;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Local files and folders as the contents of a transfer. It is thread-safe, and its methods block on the disk. Close it
 * to release the open files.
 */
public final class FolderContents implements Contents {
    private final Listing listing;
    /** The local file of each entry. Its name differs from the entry's if it is not valid text. */
    private final Map<Listing.Entry, Source> sources;

    private final int folderMode;

    private final FileIndex index;
    private final List<String> leftOut;
    private final FileChannelCache files = new FileChannelCache(Set.of(StandardOpenOption.READ));

    /**
     * A file, and its state when it was listed.
     *
     * @param snapshot the content if it is a {@linkplain VirtualFiles virtual file}
     */
    private record Source(Path path, FileStamp stamp, byte @Nullable [] snapshot) {
        static Source of(Path path, BasicFileAttributes attributes) throws IOException {
            return new Source(
                    path,
                    FileStamp.of(path),
                    attributes.isRegularFile() ? VirtualFiles.snapshot(path, attributes.size()) : null);
        }

        long bytes() {
            return snapshot == null ? stamp.bytes() : snapshot.length;
        }
    }

    private FolderContents(Listing listing, int folderMode, Map<Listing.Entry, Source> sources, List<String> leftOut) {
        this.folderMode = folderMode;
        this.listing = listing;
        this.sources = sources;
        this.leftOut = List.copyOf(leftOut);
        index = new FileIndex(listing);
    }

    /**
     * Lists a file, or a folder with everything in it.
     *
     * @throws PeerException with {@code STORAGE} if anything cannot be read
     */
    public static FolderContents of(Path path) {
        return of(path, new ListingVisitor(false));
    }

    /**
     * Like {@link #of(Path)}, but leaves out the unreadable parts of a folder.
     *
     * @throws PeerException with {@code STORAGE} if the path itself cannot be read
     */
    public static FolderContents skippingUnreadable(Path path) {
        return of(path, new ListingVisitor(true));
    }

    private static FolderContents of(Path path, ListingVisitor walk) {
        Path root = UserPaths.absolute(path);
        try {
            BasicFileAttributes attributes = Files.readAttributes(root, BasicFileAttributes.class);
            if (attributes.isDirectory()) {
                return walk.inside(root).contents(name(root), FilePermissions.of(root));
            }
            if (!attributes.isRegularFile()) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        path + " is neither a file nor a folder; give the path of a regular file or a folder");
            }
            checkReadable(root);
            long modifiedMs = attributes.lastModifiedTime().toMillis();
            Source source = Source.of(root, attributes);
            Listing one =
                    Listing.file(name(root), source.bytes(), FilePermissions.listed(root, modifiedMs), modifiedMs);
            return new FolderContents(one, 0, Map.of(one.entries().getFirst(), source), List.of());
        } catch (IOException e) {
            throw cannotRead(path, e);
        }
    }

    /**
     * Lists several files and folders as one folder, which is named after their common parent.
     *
     * @throws PeerException with {@code STORAGE} if anything cannot be read
     */
    public static FolderContents of(List<Path> paths) {
        if (paths.size() == 1) {
            return of(paths.getFirst());
        }
        ListingVisitor walk = new ListingVisitor(false);
        Path common = UserPaths.absolute(paths.getFirst()).getParent();
        for (Path path :
                new LinkedHashSet<>(paths.stream().map(UserPaths::absolute).toList())) {
            while (common != null && (path.equals(common) || !path.startsWith(common))) {
                common = common.getParent();
            }
            try {
                walk.beside(path);
            } catch (IOException e) {
                throw cannotRead(path, e);
            }
        }
        return walk.contents(common == null ? "files" : name(common), 0);
    }

    private static String name(Path path) {
        Path name = path.getFileName();
        return name == null ? "files" : name.toString();
    }

    private static PeerException cannotRead(Path path, IOException e) {
        return new PeerException(FileProblems.code(e), "cannot read " + path + ": " + FileProblems.text(e), e);
    }

    private static void checkReadable(Path file) {
        if (!Files.isReadable(file)) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot read " + file + ": permission denied; check its permissions");
        }
    }

    /** Collects files, folders, and the files that symbolic links point to. */
    private static final class ListingVisitor extends SimpleFileVisitor<Path> {
        private final Map<String, Map.Entry<Listing.Entry, Source>> found = new TreeMap<>();
        private final Map<Path, String> folders = new HashMap<>();
        private final List<String> leftOut = new ArrayList<>();
        private final boolean leavesOut;

        /**
         * Creates a visitor.
         *
         * @param leavesOut whether to skip unreadable entries instead of failing
         */
        ListingVisitor(boolean leavesOut) {
            this.leavesOut = leavesOut;
        }

        /** Adds the contents of a folder. */
        ListingVisitor inside(Path folder) throws IOException {
            return inside(folder, "");
        }

        private ListingVisitor inside(Path folder, String path) throws IOException {
            // If the user named a link, walk its target. Links within the folder are not followed.
            Path real = folder.toRealPath();
            folders.put(real, path);
            Files.walkFileTree(real, this);
            return this;
        }

        /** Adds a file, or a folder with its contents, at the top level. */
        void beside(Path path) throws IOException {
            folders.clear();
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            if (attributes.isDirectory()) {
                inside(path, add(path, attributes) + "/");
            } else {
                visitFile(path, attributes);
            }
        }

        FolderContents contents(String name, int folderMode) {
            Map<Listing.Entry, Source> sources = new HashMap<>();
            found.values().forEach(one -> sources.put(one.getKey(), one.getValue()));
            List<Listing.Entry> entries =
                    found.values().stream().map(Map.Entry::getKey).toList();
            return new FolderContents(new Listing(name, true, entries), folderMode, sources, leftOut);
        }

        /**
         * Returns a file's unique path in the listing. Undecodable bytes become U+FFFD, which can make two names equal.
         */
        private String path(Path file) {
            String parent = folders.getOrDefault(file.getParent(), "");
            String free = parent + name(file);
            for (int number = 2; found.containsKey(free); number++) {
                free = parent + SafeNames.numbered(name(file), Files.isDirectory(file), number, Integer.MAX_VALUE);
            }
            return free;
        }

        private String add(Path file, BasicFileAttributes attributes) throws IOException {
            boolean folder = attributes.isDirectory();
            String path = path(file);
            long modifiedMs = attributes.lastModifiedTime().toMillis();
            Source source = Source.of(file, attributes);
            found.put(
                    path,
                    Map.entry(
                            new Listing.Entry(
                                    path,
                                    folder,
                                    folder ? 0 : source.bytes(),
                                    FilePermissions.listed(file, modifiedMs),
                                    modifiedMs),
                            source));
            return path;
        }

        @Override
        public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) throws IOException {
            if (!folders.containsKey(folder)) {
                folders.put(folder, add(folder, attributes) + "/");
            }
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) throws IOException {
            BasicFileAttributes real = attributes;
            if (attributes.isSymbolicLink()) {
                if (!Files.isRegularFile(file)) {
                    leftOut.add(path(file) + " (a link that does not point to a file)");
                    return FileVisitResult.CONTINUE;
                }
                real = Files.readAttributes(file, BasicFileAttributes.class);
            } else if (!attributes.isRegularFile()) {
                leftOut.add(path(file) + " (neither a file nor a folder)");
                return FileVisitResult.CONTINUE;
            }
            if (leavesOut && !Files.isReadable(file)) {
                leftOut.add(path(file) + " (permission denied)");
                return FileVisitResult.CONTINUE;
            }
            checkReadable(file);
            add(file, real);
            return FileVisitResult.CONTINUE;
        }

        @Override
        public FileVisitResult visitFileFailed(Path file, IOException problem) throws IOException {
            if (!leavesOut || folders.containsKey(file)) {
                throw problem;
            }
            leftOut.add(path(file) + " (" + FileProblems.text(problem) + ")");
            return FileVisitResult.CONTINUE;
        }
    }

    /** Returns the local paths of the files whose names contain undecodable bytes, by their paths in the listing. */
    Map<String, Path> renamed() {
        Map<String, Path> renamed = new HashMap<>();
        sources.forEach((entry, source) -> {
            if (isRenamed(entry)) {
                renamed.put(entry.path(), source.path());
            }
        });
        return renamed;
    }

    static boolean isRenamed(Listing.Entry entry) {
        return entry.path().indexOf('\uFFFD') >= 0;
    }

    /** Returns a sentence for each entry that is listed under a numbered name, because another one has the same name. */
    public List<String> numberedEntries() {
        return listing.entries().stream()
                .filter(entry -> listing.folder()
                        && !("/" + entry.path())
                                .endsWith("/" + name(source(entry).path())))
                .map(entry -> source(entry).path() + " is sent as \"" + entry.path() + "\", because its name is taken")
                .toList();
    }

    /** Returns a human-readable description of each entry that was left out. */
    public List<String> skippedEntries() {
        return leftOut;
    }

    @Override
    public Listing listing() {
        return listing;
    }

    @Override
    public int folderMode() {
        return folderMode;
    }

    private Source source(Listing.Entry entry) {
        return Objects.requireNonNull(sources.get(entry));
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        index.forEachSlice(position, length, (entry, at, from, count) -> {
            Source source = source(listing.entries().get(entry));
            byte[] snapshot = source.snapshot();
            if (snapshot != null) {
                System.arraycopy(snapshot, (int) at, into, offset + from, count);
                return;
            }
            Path path = source.path();
            try {
                files.use(path, channel -> {
                    ByteBuffer buffer = ByteBuffer.wrap(into, offset + from, count);
                    while (buffer.hasRemaining()) {
                        if (channel.read(buffer, at + count - buffer.remaining()) < 0) {
                            throw new IOException("it is shorter than it was");
                        }
                    }
                });
            } catch (IOException e) {
                throw cannotRead(path, e);
            }
        });
    }

    @Override
    public Optional<String> changed() {
        return listing.entries().stream()
                .map(this::changed)
                .flatMap(Optional::stream)
                .findFirst();
    }

    @Override
    public Optional<String> changed(Listing.Entry entry) {
        if (entry.folder() || source(entry).snapshot() != null) {
            return Optional.empty();
        }
        try {
            Source source = source(entry);
            // Even a change of permissions counts: it could hide a write, and no hash protects the receiver.
            boolean same = source.stamp().describes(entry)
                    && FileStamp.of(source.path()).equals(source.stamp());
            return same ? Optional.empty() : Optional.of(entry.path());
        } catch (IOException gone) {
            return Optional.of(entry.path() + " is gone");
        }
    }

    /** Also covers the status change time of each file, which reveals a write that has kept the size and the modification time. */
    @Override
    public Bytes fingerprint() {
        Hashes.Running hash = new Hashes.Running();
        for (Listing.Entry entry : listing.entries()) {
            Source source = source(entry);
            byte[] state = source.snapshot() == null
                    ? Bytes.utf8(source.stamp().changed() + "\n").backingArray()
                    : source.snapshot();
            hash.update(state, 0, state.length);
        }
        return Bytes.wrap(Hashes.sha256(
                Contents.super.fingerprint().backingArray(), hash.digest().backingArray()));
    }

    @Override
    public void close() {
        try {
            files.close();
        } catch (IOException e) {
            // The files were only read, so nothing is lost.
        }
    }

    /** @deprecated Use {@link #skippingUnreadable}. */
    @Deprecated
    public static FolderContents readable(Path path) {
        return skippingUnreadable(path);
    }

    /** @deprecated Use {@link #skippedEntries}. */
    @Deprecated
    public List<String> leftOut() {
        return skippedEntries();
    }
}
