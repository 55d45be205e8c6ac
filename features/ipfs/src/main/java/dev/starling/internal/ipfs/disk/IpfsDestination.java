package dev.starling.internal.ipfs.disk;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.transfer.disk.FileChannelCache;
import dev.starling.internal.transfer.disk.FolderNames;
import dev.starling.internal.transfer.disk.NameRules;
import dev.starling.internal.transfer.disk.SafeNames;
import dev.starling.internal.transfer.disk.SparseWrites;
import dev.starling.internal.transfer.disk.WorkingFiles;
import dev.starling.ipfs.Destination;
import dev.starling.peer.PeerException;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Saves IPFS content with the working files and the name mapping of all other downloads. Symbolic links are created last, so nothing is
 * written through one.
 *
 * <p>A name such as {@code ..} or {@code a/b} fails the download. A name that is not UTF-8 keeps its bytes if the file system allows them.
 * A link that could lead out of the folder is left out. A link's target loses a trailing slash, so adding the folder again gives another
 * CID.
 */
final class IpfsDestination implements Destination {
    private record PendingLink(DiskItem link, Bytes targetBytes) {
        String target() {
            return targetBytes.text();
        }
    }

    private final DownloadFolder download;
    private final List<String> renamed = new ArrayList<>();
    private final List<PendingLink> links = new ArrayList<>();
    private @Nullable Attempt attempt;
    /** Null until a name that is not UTF-8 makes it necessary to find out. */
    private @Nullable Boolean keepsRawNames;

    /** The resources of a download that has begun. */
    private record Attempt(WorkingFiles files, FileChannelCache channels, NameRules rules) {}

    IpfsDestination(DownloadFolder download) {
        this.download = download;
    }

    @Override
    public Item begin(Cid root) {
        if (attempt != null) {
            throw new IllegalStateException(
                    "this destination is being written by another download; use a separate destination for each");
        }
        WorkingFiles.checkTarget(Objects.requireNonNull(download.target().getParent()), download.target());
        Path target = download.target();
        // The CID stands for the whole listing, and the content of the files is verified against it when the download
        // resumes.
        Listing identity = Listing.file(root.toV1().toString(), 0, 0, 0);
        try {
            WorkingFiles files = new WorkingFiles(target, identity, identity.pieceBytes());
            attempt = new Attempt(
                    files,
                    new FileChannelCache(Set.of(
                            StandardOpenOption.CREATE,
                            StandardOpenOption.READ,
                            StandardOpenOption.WRITE,
                            NOFOLLOW_LINKS)),
                    NameRules.probe(Objects.requireNonNull(target.getParent())));
            if (files.present().isEmpty()) {
                // Another download replaces working files whose record has no piece.
                files.add(0);
            }
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(target, e);
        } catch (RuntimeException e) {
            abort(/* resumable= */ true);
            throw e;
        }
        renamed.clear();
        links.clear();
        return new DiskItem(null, "", "", null);
    }

    private Attempt attempt() {
        return Objects.requireNonNull(attempt, "the download has not begun");
    }

    /** Returns the exact path of a name that is not UTF-8, if the file system can hold it. */
    private Optional<Path> rawName(Bytes name) {
        if (RawNames.isText(name)) {
            return Optional.empty();
        }
        if (keepsRawNames == null) {
            keepsRawNames = RawNames.areKeptIn(
                    Objects.requireNonNull(download.target().getParent()),
                    attempt().rules());
        }
        return keepsRawNames ? RawNames.element(name) : Optional.empty();
    }

    /** Returns the exact path of a relative target that is not UTF-8, if the file system can hold all its names. */
    private Optional<Path> rawTarget(Bytes target) {
        if (RawNames.isText(target)) {
            return Optional.empty();
        }
        Path path = download.target().getFileSystem().getPath("");
        for (String part : new String(target.backingArray(), ISO_8859_1).split("/", -1)) {
            Bytes name = Bytes.wrap(part.getBytes(ISO_8859_1));
            Optional<Path> raw = rawName(name);
            if (raw.isPresent()) {
                path = path.resolve(raw.get());
            } else if (RawNames.isText(name)
                    && SafeNames.element(name.text(), attempt().rules()).equals(name.text())) {
                path = path.resolve(name.text());
            } else {
                return Optional.empty();
            }
        }
        return Optional.of(path);
    }

    @Override
    public long capacityBytes() {
        return download.freeBytes().orElse(Long.MAX_VALUE);
    }

    @Override
    public Changes commit() {
        List<String> leftOut = new ArrayList<>();
        for (PendingLink link : links) {
            createLink(link)
                    .ifPresent(reason -> leftOut.add(
                            "the link \"" + link.link().relative(true) + "\" to \"" + link.target() + "\" " + reason));
        }
        Attempt current = attempt();
        try {
            current.channels().close();
            current.files().publish(current.files().data(), download.target());
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(download.target(), e);
        }
        attempt = null;
        return new Changes(List.copyOf(renamed), leftOut);
    }

    /**
     * Creates a link, or returns why not. A target may have {@code ..} only at its beginning, where it passes through real folders of the
     * download, so no chain of links leaves the download.
     */
    private Optional<String> createLink(PendingLink link) {
        List<String> elements = new ArrayList<>();
        int up = 0;
        boolean descended = false;
        for (String element : link.target().split("/", -1)) {
            if (element.equals("..") && descended) {
                return Optional.of("could lead out of the folder");
            }
            up += element.equals("..") ? 1 : 0;
            boolean name = !element.isEmpty() && !element.equals(".") && !element.equals("..");
            descended |= name;
            elements.add(name ? SafeNames.element(element, attempt().rules()) : element);
        }
        if (link.target().isEmpty() || link.target().startsWith("/") || up >= link.link().depth) {
            return Optional.of("leads out of the folder");
        }
        Path path = link.link().path();
        try {
            // An attempt that was killed while it created the links has left some of them.
            Files.deleteIfExists(path);
            Optional<Path> raw = rawTarget(link.targetBytes());
            String local = raw.isPresent() ? link.target() : String.join("/", elements);
            Path target = raw.orElseGet(() -> path.getFileSystem().getPath(local));
            Files.createSymbolicLink(path, target);
            String written = target.toString().replace(path.getFileSystem().getSeparator(), "/");
            if (!local.equals(link.target()) || (raw.isEmpty() && !RawNames.isText(link.targetBytes()))) {
                renamed.add("the link \"" + link.link().relative(false) + "\" points to \"" + local
                        + "\", because its target is not a valid name here");
            } else if (raw.isPresent()
                    ? !RawNames.bytesOf(target).equals(link.targetBytes())
                    : !written.equals(local)) {
                renamed.add("the link \"" + link.link().relative(false) + "\" points to \"" + written
                        + "\" instead of \"" + local + "\", because Java removes redundant slashes");
            }
            return Optional.empty();
        } catch (IOException e) {
            return Optional.of("cannot be created: " + FileProblems.text(e));
        } catch (UnsupportedOperationException | InvalidPathException e) {
            return Optional.of("cannot be created on this file system");
        }
    }

    @Override
    public void abort(boolean resumable) {
        Attempt current = attempt;
        attempt = null;
        if (current == null) {
            return;
        }
        try (WorkingFiles files = current.files()) {
            current.channels().close();
            if (!resumable && !files.isResumed()) {
                FileTrees.delete(files.data());
            }
        } catch (IOException | UncheckedIOException ignored) {
            // The caller reports the failure that ended the download, and the next attempt finds what is left.
        }
    }

    /** An item holds only its own names, because a download may have a million of them. */
    private final class DiskItem implements Item {
        private final @Nullable DiskItem parent;
        private final String foreignName;
        private final String localName;
        /** The exact name, if it is not UTF-8. */
        private final @Nullable Path rawName;

        private final int depth;
        private @Nullable FolderNames names;

        DiskItem(@Nullable DiskItem parent, String foreignName, String localName, @Nullable Path rawName) {
            this.rawName = rawName;
            this.parent = parent;
            this.foreignName = foreignName;
            this.localName = localName;
            depth = parent == null ? 0 : parent.depth + 1;
        }

        Path path() {
            if (parent == null) {
                return attempt().files().data();
            }
            return rawName == null
                    ? parent.path().resolve(localName)
                    : parent.path().resolve(rawName);
        }

        String relative(boolean foreign) {
            String name = foreign ? foreignName : localName;
            return parent == null || depth == 1 ? name : parent.relative(foreign) + "/" + name;
        }

        @Override
        public void createDirectory() {
            names = new FolderNames();
            Path path = path();
            try {
                if (!attempt().files().isResumed() || !Files.isDirectory(path, NOFOLLOW_LINKS)) {
                    Files.createDirectory(path);
                }
            } catch (IOException e) {
                throw WorkingFiles.cannotWrite(path, e);
            }
        }

        @Override
        public Item child(String name) {
            return child(name, Bytes.utf8(name));
        }

        @Override
        public Item child(Bytes name) {
            return child(name.text(), name);
        }

        private Item child(String name, Bytes bytes) {
            if (names == null || name.isEmpty() || name.equals(".") || name.equals("..") || name.contains("/")) {
                throw new IllegalArgumentException("\"" + name + "\" does not name an entry of a directory");
            }
            Optional<Path> raw = rawName(bytes);
            if (raw.isPresent() && names.claimRaw(raw.get())) {
                return new DiskItem(this, name, name, raw.get());
            }
            // The kind of an entry is not known before its block has arrived.
            String local = names.claim(name, /* folder= */ false, attempt().rules());
            DiskItem child = new DiskItem(this, name, local.equals(name) ? name : local, null);
            if (!local.equals(name) || !RawNames.isText(bytes)) {
                renamed.add(
                        local.equals(name)
                                ? "a name that is not valid UTF-8 is saved as \"" + child.relative(false) + "\""
                                : SafeNames.renamed(child.relative(true), child.relative(false)));
            }
            return child;
        }

        @Override
        public void write(long offset, ByteBuffer data) {
            use(channel -> {
                if (SparseWrites.write(channel, offset, data.slice())) {
                    // The last byte gives the file its length.
                    channel.write(data.slice(data.limit() - 1, 1), offset + data.remaining() - 1);
                }
            });
        }

        @Override
        public long existingBytes() {
            try {
                BasicFileAttributes attributes = attempt().files().isResumed()
                        ? Files.readAttributes(path(), BasicFileAttributes.class, NOFOLLOW_LINKS)
                        : null;
                return attributes != null && attributes.isRegularFile() ? attributes.size() : -1;
            } catch (IOException absent) {
                return -1;
            }
        }

        @Override
        public void truncate(long bytes) {
            use(channel -> channel.truncate(bytes));
        }

        @Override
        public void read(long offset, ByteBuffer into) {
            use(channel -> SparseWrites.read(channel, offset, into.slice()));
            into.position(into.limit());
        }

        private void use(FileChannelCache.Operation operation) {
            Path path = path();
            try {
                attempt().channels().use(path, operation);
            } catch (IOException e) {
                throw WorkingFiles.cannotWrite(path, e);
            }
        }

        @Override
        public void createSymlink(String target) {
            createSymlink(Bytes.utf8(target));
        }

        @Override
        public void createSymlink(Bytes target) {
            if (parent == null) {
                throw new PeerException(
                        PeerException.Code.UNSUPPORTED,
                        "the content is only a symbolic link to \"" + target.text()
                                + "\", which is not saved because it leads out of the download");
            }
            links.add(new PendingLink(this, target));
        }
    }
}
