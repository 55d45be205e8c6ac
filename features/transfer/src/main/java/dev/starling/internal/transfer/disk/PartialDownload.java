package dev.starling.internal.transfer.disk;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A file or a folder that is being downloaded in pieces. If the sender's permissions are known, only the owner can read it until it is complete. */
public final class PartialDownload implements Store.Part {
    private final Path target;
    private final Listing listing;
    private final LocalPaths layout;
    private final FilePermissions modes;
    private final WorkingFiles working;
    private final FileIndex index;
    /** Keeps readers out while the files move to the target. */
    private final ReadWriteLock moveLock = new ReentrantReadWriteLock();

    private final List<String> notes;
    private final List<String> omissions = new CopyOnWriteArrayList<>();
    private Path top;
    private FileChannelCache files;
    private volatile int folderMode;
    /** Whether a Starling sender has made the listing. Other protocols have no times, and list them as 0. */
    private volatile boolean listedBySender;

    private volatile boolean hasHoles;
    /** Set once the files are at the target, where the user may change them while others still read them. */
    private @Nullable ChangeDetector unchanged;

    /**
     * Opens a download.
     *
     * @param workingName the path from which the names of the working files are derived
     * @param links as for {@link LocalPaths}
     * @param notes the known differences from the sender's version
     */
    public PartialDownload(
            Path target,
            Path workingName,
            Listing listing,
            int pieceBytes,
            Map<String, String> links,
            List<String> notes)
            throws IOException {
        this.target = target;
        this.listing = listing;
        Path folder = target.resolveSibling(".");
        Map<String, String> allLinks = new HashMap<>(links);
        listing.entries().stream()
                .filter(Listing.Entry::isLink)
                .forEach(link -> allLinks.put(link.path(), link.link()));
        layout = LocalPaths.in(folder, listing, allLinks);
        this.notes = new ArrayList<>(notes);
        this.notes.addAll(layout.renames());
        modes = listing.entries().stream().anyMatch(entry -> entry.mode() != 0)
                ? FilePermissions.in(folder)
                : FilePermissions.NONE;
        index = new FileIndex(listing);
        files = new FileChannelCache(
                Set.of(
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE,
                        StandardOpenOption.CREATE,
                        LinkOption.NOFOLLOW_LINKS),
                listing.folder() ? new FileAttribute<?>[0] : modes.privateFile());
        working = new WorkingFiles(workingName, listing, pieceBytes);
        top = working.data();
        try {
            prepare();
        } catch (IOException | RuntimeException e) {
            working.close();
            throw e;
        }
    }

    private void prepare() throws IOException {
        if (listing.folder()) {
            modes.createPrivateFolder(top);
        } else if (Files.exists(top)) {
            modes.makePrivate(top);
        }
        Path made = top;
        for (int entry = 0; listing.folder() && entry < listing.entries().size(); entry++) {
            Path folder = listing.entries().get(entry).folder()
                    ? file(entry)
                    : file(entry).getParent();
            if (folder != null && !folder.equals(made)) {
                Files.createDirectories(folder);
                made = folder;
            }
            // An attempt that was interrupted in finish() may have made the file read-only.
            if (working.isResumed()
                    && listing.entries().get(entry).mode() != 0
                    && Files.isRegularFile(file(entry), LinkOption.NOFOLLOW_LINKS)) {
                modes.makePrivate(file(entry));
            }
        }
    }

    private Path file(int entry) {
        return layout.resolve(top, entry);
    }

    @Override
    public BitSet present() {
        return working.present();
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        write(position, ByteBuffer.wrap(from, offset, length));
    }

    @Override
    public void write(long position, ByteBuffer from) {
        index.forEachSlice(position, from.remaining(), (entry, at, first, count) -> {
            Path path = file(entry);
            try {
                files.use(path, channel -> {
                    if (SparseWrites.write(channel, at, from.slice(from.position() + first, count))) {
                        hasHoles = true;
                    }
                });
            } catch (IOException e) {
                throw WorkingFiles.cannotWrite(path, e);
            }
        });
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        read(position, ByteBuffer.wrap(into, offset, length));
    }

    @Override
    public void read(long position, ByteBuffer into) {
        moveLock.readLock().lock();
        try {
            readNow(position, into);
        } finally {
            moveLock.readLock().unlock();
        }
    }

    private void readNow(long position, ByteBuffer into) {
        index.forEachSlice(position, into.remaining(), (entry, at, first, count) -> {
            Path path = file(entry);
            if (unchanged != null) {
                unchanged.check(path);
            }
            try {
                files.use(path, channel -> SparseWrites.read(channel, at, into.slice(into.position() + first, count)));
            } catch (IOException e) {
                throw WorkingFiles.cannotWrite(path, e);
            }
        });
    }

    @Override
    public void markComplete(int piece) {
        working.add(piece);
    }

    @Override
    public void folderMode(int mode) {
        folderMode = mode;
        listedBySender = true;
    }

    @Override
    public String finish() {
        moveLock.writeLock().lock();
        try {
            List<Integer> regular = IntStream.range(0, listing.entries().size())
                    .filter(entry -> !listing.entries().get(entry).folder() && !layout.isLink(entry))
                    .boxed()
                    .toList();
            for (int entry : regular) {
                setLength(entry);
            }
            files.close();
            // Checked before any file becomes read-only, because another attempt opens the files for writing.
            WorkingFiles.checkVacant(target);
            for (int entry = 0; entry < listing.entries().size(); entry++) {
                if (layout.isLink(entry)) {
                    link(entry);
                }
            }
            // A folder comes after its contents, because writing into it changes its time.
            for (int entry = listing.entries().size() - 1; entry >= 0; entry--) {
                if (!layout.isLink(entry)) {
                    setAttributes(entry);
                }
            }
            if (listing.folder()) {
                modes.applyToFolder(top, folderMode);
            }
            working.publish(top, target);
            top = target;
            files = new FileChannelCache(Set.of(StandardOpenOption.READ));
            unchanged = new ChangeDetector(regular.stream().map(this::file).toList(), System::nanoTime);
            return target.toString();
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(target, e);
        } finally {
            moveLock.writeLock().unlock();
        }
    }

    /** Creates an empty file, restores zeros at the end of a file, and removes what was appended between two attempts. */
    private void setLength(int entry) throws IOException {
        long bytes = listing.entries().get(entry).bytes();
        if (bytes == 0 || hasHoles || working.isResumed()) {
            files.use(file(entry), channel -> {
                if (channel.size() < bytes) {
                    channel.write(ByteBuffer.allocate(1), bytes - 1);
                }
                channel.truncate(bytes);
            });
        }
    }

    /** Links are made after the last write, so that nothing is written through one. */
    private void link(int entry) {
        String leftOut = "the link \"" + listing.entries().get(entry).path() + "\" (";
        Optional<String> to = layout.linkTarget(entry);
        if (to.isEmpty()) {
            omissions.add(leftOut + "its target is not in the folder)");
            return;
        }
        try {
            if (Files.isSymbolicLink(file(entry))) {
                Files.delete(file(entry));
            }
            Files.createSymbolicLink(file(entry), top.getFileSystem().getPath(to.get()));
        } catch (IOException e) {
            omissions.add(leftOut + FileProblems.text(e) + ")");
        }
    }

    private void setAttributes(int number) throws IOException {
        Listing.Entry entry = listing.entries().get(number);
        if (entry.modifiedMs() != 0 || (listedBySender && entry.mode() != 0)) {
            Files.setLastModifiedTime(file(number), FileTime.fromMillis(entry.modifiedMs()));
        }
        if (entry.folder()) {
            modes.applyToFolder(file(number), entry.mode());
        } else {
            modes.applyToFile(file(number), entry.mode());
        }
    }

    @Override
    public void reportChanges(Consumer<String> to) {
        moveLock.readLock().lock();
        try {
            notes.forEach(to);
            omissions.forEach(omission -> to.accept("left out: " + omission));
        } finally {
            moveLock.readLock().unlock();
        }
    }

    @Override
    public List<String> unsavedEntries() {
        return List.copyOf(omissions);
    }

    @Override
    public void close() {
        try (working) {
            files.close();
        } catch (IOException e) {
            throw WorkingFiles.cannotWrite(top, e);
        }
    }
}
