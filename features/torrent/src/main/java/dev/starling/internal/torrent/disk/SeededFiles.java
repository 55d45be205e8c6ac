package dev.starling.internal.torrent.disk;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.transfer.disk.ChangeDetector;
import dev.starling.internal.transfer.disk.FileChannelCache;
import dev.starling.internal.transfer.disk.FileIndex;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.internal.transfer.disk.LocalPaths;
import dev.starling.internal.transfer.disk.NameRules;
import dev.starling.peer.PeerException;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Complete local files that are only read, for seeding a torrent. It is thread-safe, and its methods block on the disk.
 */
public final class SeededFiles implements Store.Part {
    private final Path root;
    private final int pieces;
    /** The path of each entry of the listing. */
    private final List<Path> paths;

    private final FileIndex index;
    private final FileChannelCache files = new FileChannelCache(Set.of(StandardOpenOption.READ));

    private final ChangeDetector unchanged;

    SeededFiles(Path root, Listing listing, int pieces, List<Path> paths) throws IOException {
        this.root = root;
        this.pieces = pieces;
        this.paths = paths;
        index = new FileIndex(listing);
        unchanged = new ChangeDetector(paths, System::nanoTime);
    }

    /**
     * Opens the files after checking their sizes.
     *
     * @param path the file, or the folder that the listing describes
     * @param listing the expected files
     * @param pieces the number of pieces, which padding between files can make larger than the sizes suggest
     * @throws PeerException with {@code STORAGE} if a file is missing or has a different size
     */
    public static SeededFiles of(Path path, Listing listing, int pieces) {
        List<Path> paths = locate(path, listing);
        for (int number = 0; number < paths.size(); number++) {
            Listing.Entry entry = listing.entries().get(number);
            Path file = paths.get(number);
            long bytes;
            try {
                bytes = Files.size(file);
            } catch (IOException e) {
                throw cannotRead(file, e);
            }
            if (!entry.folder() && bytes != entry.bytes()) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        file + " has " + bytes + " bytes, not " + entry.bytes()
                                + " as the torrent says; use an unchanged copy");
            }
        }
        try {
            return new SeededFiles(path, listing, pieces, paths);
        } catch (IOException e) {
            throw cannotRead(path, e);
        }
    }

    private static PeerException cannotRead(Path file, IOException e) {
        return new PeerException(FileProblems.code(e), "cannot read " + file + ": " + FileProblems.text(e), e);
    }

    /**
     * Returns the path of each entry of a listing, whether it exists or not.
     *
     * <p>The files may have been downloaded onto another file system, and the folder may be read-only. So this takes the first layout whose files
     * exist. If there is none, it takes the one closest to the listing, for the error message.
     */
    public static List<Path> locate(Path root, Listing listing) {
        Map<String, Path> undecodable = Map.of();
        if (listing.folder() && listing.entries().stream().anyMatch(LocalContents::isRenamed)) {
            FolderWalk everything =
                    FolderWalk.DEFAULT.hidden(true).followLinks(true).skipUnreadable();
            try (LocalContents there = LocalContents.of(List.of(root), everything)) {
                undecodable = there.renamed();
            }
        }
        List<Path> paths = new ArrayList<>();
        for (NameRules rules : NameRules.all()) {
            LocalPaths layout = new LocalPaths(listing, Map.of(), rules);
            paths.clear();
            for (int entry = 0; entry < listing.entries().size(); entry++) {
                paths.add(undecodable.getOrDefault(listing.entries().get(entry).path(), layout.resolve(root, entry)));
            }
            if (layout.renames().isEmpty() || paths.stream().allMatch(Files::exists)) {
                break;
            }
        }
        return paths;
    }

    @Override
    public BitSet present() {
        BitSet all = new BitSet();
        all.set(0, pieces);
        return all;
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        throw new PeerException(
                PeerException.Code.STORAGE,
                root + " differs from the torrent, and is not overwritten; move it, or save somewhere else");
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        read(position, ByteBuffer.wrap(into, offset, length));
    }

    @Override
    public void read(long position, ByteBuffer into) {
        index.forEachSlice(position, into.remaining(), (entry, at, first, count) -> {
            Path path = paths.get(entry);
            unchanged.check(path);
            try {
                files.use(path, channel -> {
                    ByteBuffer buffer = into.slice(into.position() + first, count);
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
    public void markComplete(int piece) {}

    @Override
    public String finish() {
        return root.toString();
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
