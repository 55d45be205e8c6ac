package dev.starling.node.inbox;

import dev.starling.display.SizeText;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Decides whether a transfer fits into an inbox. Everything in the folder counts, and a running transfer counts with its final size. */
final class InboxSpace {
    /** The least that a file or a folder counts, because an empty one also takes space. */
    static final int ENTRY_BYTES_MIN = 4096;

    private final Path folder;
    private final long bytesMax;

    InboxSpace(Path folder, long bytesMax) {
        this.folder = folder;
        this.bytesMax = bytesMax;
    }

    /**
     * Returns the space that a transfer will take.
     *
     * @throws PeerException with {@code STORAGE} if a path has a folder that is not listed before it, and that would not be counted
     */
    static long sizeOf(Listing listing) {
        Set<String> folders = new HashSet<>();
        long bytes = listing.folder() ? ENTRY_BYTES_MIN : 0;
        for (Listing.Entry entry : listing.entries()) {
            int slash = entry.path().lastIndexOf('/');
            if (listing.folder() && slash >= 0 && !folders.contains(entry.path().substring(0, slash))) {
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "the path \"" + entry.path() + "\" is not in a listed folder; check the names");
            }
            if (entry.folder()) {
                folders.add(entry.path());
            }
            bytes += Math.max(entry.bytes(), ENTRY_BYTES_MIN);
        }
        return bytes;
    }

    /**
     * Requires that a transfer fits within the limit and on the disk.
     *
     * @param running the final size of each other running transfer
     * @throws PeerException with {@code STORAGE} if it does not
     */
    void require(StagedTransfer staged, long bytes, Map<StagedTransfer, Long> running) throws IOException {
        long reserved = 0;
        long unwritten = bytes - measure(staged.folder(), Set.of());
        Set<Path> uncounted = new HashSet<>(Set.of(staged.folder()));
        for (Map.Entry<StagedTransfer, Long> other : running.entrySet()) {
            uncounted.add(other.getKey().folder());
            reserved += other.getValue();
            unwritten += Math.max(0, other.getValue() - measure(other.getKey().folder(), Set.of()));
        }
        long used = bytesMax == Inbox.UNLIMITED ? 0 : reserved + measure(folder, uncounted);
        if (bytes > bytesMax - used) {
            long unfinished = reserved + measure(folder.resolve(StagedTransfer.PARENT), uncounted);
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the transfer needs " + text(bytes) + ", but the inbox has only "
                            + text(Math.max(0, bytesMax - used))
                            + " left of its limit of " + text(bytesMax)
                            + (unfinished > 0 ? ", and unfinished transfers take " + text(unfinished) : "")
                            + "; its owner can move files out of it, or raise --inbox-limit");
        }
        if (unwritten > Files.getFileStore(folder).getUsableSpace()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the transfer needs " + text(bytes)
                            + ", which the receiver's disk has no room for; free some space there");
        }
    }

    /** Returns the size of everything in the inbox. */
    long used() throws IOException {
        return measure(folder, Set.of());
    }

    private static String text(long bytes) {
        return SizeText.of((double) bytes);
    }

    /** Adds up what is below a folder, without following links. */
    private long measure(Path top, Set<Path> uncounted) throws IOException {
        Path staging = folder.resolve(StagedTransfer.PARENT);
        long[] bytes = {0};
        Files.walkFileTree(top, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path one, BasicFileAttributes attributes) {
                if (uncounted.contains(one)) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                bytes[0] += one.equals(top) || one.equals(staging) ? 0 : ENTRY_BYTES_MIN;
                return FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path one, BasicFileAttributes attributes) {
                bytes[0] += Math.max(attributes.size(), ENTRY_BYTES_MIN);
                return FileVisitResult.CONTINUE;
            }

            // The user may be moving files meanwhile. Senders cannot create an unreadable folder, so it is not theirs.
            @Override
            public FileVisitResult visitFileFailed(Path one, IOException problem) throws IOException {
                if (problem instanceof NoSuchFileException || problem instanceof AccessDeniedException) {
                    return FileVisitResult.CONTINUE;
                }
                throw problem;
            }
        });
        return bytes[0];
    }
}
