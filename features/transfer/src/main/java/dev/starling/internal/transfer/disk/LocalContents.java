package dev.starling.internal.transfer.disk;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.UserPaths;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Local files and folders as the contents of a transfer, as a {@link FolderWalk} lists them. It is thread-safe, and its methods block on
 * the disk. Close it to release the open files.
 */
public final class LocalContents implements Contents {
    private final Listing listing;
    /** The local file of each entry. Its name differs from the entry's if it is not valid text. */
    private final Map<Listing.Entry, Source> sources;

    private final int folderMode;

    private final FileIndex index;
    private final List<String> hidden;
    private final List<String> omissions;
    private final FileChannelCache files;
    /** Lists the same paths without hidden entries; null if the caller has decided about those. */
    private final @Nullable Supplier<LocalContents> visiblePart;

    /**
     * A file, and its state when it was listed.
     *
     * @param path the path from which it is read
     * @param snapshot the content if it is a {@linkplain VirtualFiles virtual file}
     */
    private record Source(Path named, Path path, FileStamp stamp, byte @Nullable [] snapshot) {
        static Source of(Path named, Path path, BasicFileAttributes attributes) throws IOException {
            return new Source(
                    named,
                    path,
                    FileStamp.of(path),
                    attributes.isRegularFile() ? VirtualFiles.snapshot(path, attributes.size()) : null);
        }

        long bytes() {
            return snapshot == null ? stamp.bytes() : snapshot.length;
        }
    }

    private LocalContents(
            String name,
            boolean folder,
            int folderMode,
            FolderTree tree,
            FileChannelCache files,
            @Nullable Supplier<LocalContents> visiblePart)
            throws IOException {
        this.folderMode = folderMode;
        hidden = tree.hidden();
        omissions = tree.omissions();
        this.files = files;
        this.visiblePart = visiblePart;
        sources = new HashMap<>();
        List<Listing.Entry> entries = new ArrayList<>();
        for (FolderTree.Item item : tree.items()) {
            Source source = Source.of(item.named(), item.real(), item.attributes());
            Listing.Entry entry = entry(item, source);
            entries.add(entry);
            sources.put(entry, source);
        }
        listing = new Listing(name, folder, entries);
        index = new FileIndex(listing);
    }

    private static Listing.Entry entry(FolderTree.Item item, Source source) throws IOException {
        if (!item.link().isEmpty()) {
            return new Listing.Entry(item.path(), false, 0, 0, 0, item.link());
        }
        boolean folder = item.attributes().isDirectory();
        long modifiedMs = item.attributes().lastModifiedTime().toMillis();
        int mode = FilePermissions.listed(item.real(), modifiedMs);
        return new Listing.Entry(item.path(), folder, folder ? 0 : source.bytes(), mode, modifiedMs);
    }

    /**
     * Lists a file, or a folder with everything in it. A receiver that the sender has chosen gets the hidden entries too, but they are not
     * {@linkplain #published published}. A link that leads out of the folder is an {@linkplain #omissions omission}.
     *
     * @throws PeerException with {@code STORAGE} if anything cannot be read
     */
    public static LocalContents of(Path path) {
        return of(List.of(path));
    }

    /**
     * Like {@link #of(Path)}, but lists several files and folders as one folder, which is named after their common parent.
     *
     * @throws PeerException with {@code STORAGE} if anything cannot be read
     */
    public static LocalContents of(List<Path> paths) {
        List<Path> copy = List.copyOf(paths);
        FileChannelCache files = newCache(copy);
        return list(copy, FolderWalk.DEFAULT.hidden(true), files, () -> list(copy, FolderWalk.DEFAULT, files, null));
    }

    /**
     * Lists what the rules include, for chosen receivers and for publication alike.
     *
     * @throws PeerException with {@code STORAGE} if something cannot be read that the rules do not skip
     */
    public static LocalContents of(List<Path> paths, FolderWalk rules) {
        return list(paths, rules, newCache(paths), null);
    }

    /** A file of a folder is opened by its real path, so a link that replaces it later is not followed. */
    private static FileChannelCache newCache(List<Path> paths) {
        return new FileChannelCache(
                paths.size() == 1 && Files.isRegularFile(UserPaths.absolute(paths.getFirst()))
                        ? Set.of(StandardOpenOption.READ)
                        : Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
    }

    private static LocalContents list(
            List<Path> paths, FolderWalk rules, FileChannelCache files, @Nullable Supplier<LocalContents> visiblePart) {
        Path root = UserPaths.absolute(paths.getFirst());
        try {
            if (paths.size() > 1) {
                Set<Path> all = new LinkedHashSet<>(
                        paths.stream().map(UserPaths::absolute).toList());
                return new LocalContents(commonParent(all), true, 0, FolderTree.of(all, rules), files, visiblePart);
            }
            String name = FolderTree.name(root);
            BasicFileAttributes attributes = Files.readAttributes(root, BasicFileAttributes.class);
            if (attributes.isDirectory()) {
                return new LocalContents(
                        name, true, FilePermissions.of(root), FolderTree.inside(root, rules, null), files, visiblePart);
            }
            if (!attributes.isRegularFile()) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        paths.getFirst()
                                + " is neither a file nor a folder; give the path of a regular file or a folder");
            }
            if (!Files.isReadable(root)) {
                throw unreadable(root);
            }
            List<FolderTree.Item> one = List.of(new FolderTree.Item(name, root, root, attributes, ""));
            return new LocalContents(name, false, 0, new FolderTree(one, List.of(), List.of()), files, null);
        } catch (IOException e) {
            throw cannotRead(culprit(paths, e), e);
        }
    }

    private static Path culprit(List<Path> paths, IOException problem) {
        return paths.size() > 1 && problem instanceof FileSystemException known && known.getFile() != null
                ? paths.getFirst().getFileSystem().getPath(known.getFile())
                : paths.getFirst();
    }

    private static String commonParent(Set<Path> paths) {
        Path common = paths.iterator().next().getParent();
        for (Path path : paths) {
            while (common != null && (path.equals(common) || !path.startsWith(common))) {
                common = common.getParent();
            }
        }
        return common == null ? "files" : FolderTree.name(common);
    }

    private static PeerException cannotRead(Path path, IOException e) {
        return new PeerException(FileProblems.code(e), "cannot read " + path + ": " + FileProblems.text(e), e);
    }

    static PeerException unreadable(Path file) {
        return new PeerException(
                PeerException.Code.STORAGE, "cannot read " + file + ": permission denied; check its permissions");
    }

    /** Returns the local paths of the files whose names contain undecodable bytes, by their paths in the listing. */
    public Map<String, Path> renamed() {
        Map<String, Path> renamed = new HashMap<>();
        sources.forEach((entry, source) -> {
            if (isRenamed(entry)) {
                renamed.put(entry.path(), source.path());
            }
        });
        return renamed;
    }

    public static boolean isRenamed(Listing.Entry entry) {
        return entry.path().indexOf('\uFFFD') >= 0;
    }

    /** Returns a sentence for each entry that is listed under a numbered name, because another one has the same name. */
    public List<String> numberedEntries() {
        return listing.entries().stream()
                .filter(entry -> listing.folder()
                        && !("/" + entry.path())
                                .endsWith("/" + FolderTree.name(source(entry).named())))
                .map(entry -> source(entry).named() + " is sent as \"" + entry.path() + "\", because its name is taken")
                .toList();
    }

    /** Returns the paths of the hidden entries that the rules have left out. They are not omissions. */
    public List<String> hiddenEntries() {
        return hidden;
    }

    @Override
    public List<String> omissions() {
        return omissions;
    }

    @Override
    public Contents published() {
        return (visiblePart == null ? this : visiblePart.get()).withoutLinks();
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
        if (!entry.isFile() || source(entry).snapshot() != null) {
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
}
