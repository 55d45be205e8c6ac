package dev.starling.node.inbox;

import dev.starling.encoding.PeerId;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.host.problems.Limit;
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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/** Decides whether a transfer fits into an inbox. Everything in the folder counts, and a running transfer counts with its final size. */
final class InboxSpace {
    /** The least that a file or a folder counts, because an empty one also takes space. */
    static final int ENTRY_BYTES_MIN = 4096;

    private final StagingArea staging;
    private final long bytesMax;
    private final Consumer<Limit> reached;

    InboxSpace(StagingArea staging, long bytesMax, Consumer<Limit> reached) {
        this.staging = staging;
        this.bytesMax = bytesMax;
        this.reached = reached;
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
     * @param partials the other unfinished transfers, the least recently used first
     * @return those of them that must be removed first, because their senders exceed their share
     * @throws PeerException with {@code STORAGE} if it does not fit
     */
    List<PartialTransfer> require(
            PeerId sender,
            StagedTransfer staged,
            long bytes,
            Map<StagedTransfer, Long> running,
            List<PartialTransfer> partials)
            throws IOException {
        long unfinished = 0;
        long unwritten = bytes - measure(staged.folder(), Set.of());
        for (Map.Entry<StagedTransfer, Long> other : running.entrySet()) {
            unfinished += other.getValue();
            unwritten += Math.max(0, other.getValue() - measure(other.getKey().folder(), Set.of()));
        }
        for (PartialTransfer partial : partials) {
            unfinished += running.containsKey(new StagedTransfer(partial.folder())) ? 0 : partial.bytes();
        }
        long left = bytesMax == Inbox.UNLIMITED ? bytesMax : bytesMax - unfinished - finished();
        List<PartialTransfer> evicted = beyondShare(sender, partials, bytes - left);
        long freed = evicted.stream().mapToLong(PartialTransfer::bytes).sum();
        String hidden = unfinished > 0 ? ", and unfinished transfers take " + text(unfinished) : "";
        String remedy = unfinished > 0
                ? ", or delete the unfinished transfers in " + staging.folders().getFirst()
                : "";
        if (bytes - freed > left) {
            reached.accept(InboxLimits.size("refused a transfer", bytesMax));
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the transfer needs " + text(bytes) + ", but the inbox has only " + text(Math.max(0, left))
                            + " left of its limit of " + text(bytesMax) + hidden
                            + "; its owner can move files out of it" + remedy
                            + ", or raise the limit with 'starling up --inbox-limit SIZE'");
        }
        if (unwritten - freed > Files.getFileStore(staging.inbox()).getUsableSpace()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the transfer needs " + text(bytes) + ", which the receiver's disk has no room for" + hidden
                            + "; free some space there" + remedy);
        }
        return evicted;
    }

    /** Selects interrupted transfers of other senders, each of which can keep a quarter of the limit when space is needed. */
    private List<PartialTransfer> beyondShare(PeerId sender, List<PartialTransfer> partials, long neededBytes) {
        List<PartialTransfer> idle = partials.stream()
                .filter(partial -> !partial.running() && !partial.sender().equals(Optional.of(sender)))
                .toList();
        Map<Optional<PeerId>, Long> held = new HashMap<>();
        idle.forEach(partial -> held.merge(partial.sender(), partial.bytes(), Long::sum));
        List<PartialTransfer> selected = new ArrayList<>();
        long freed = 0;
        for (PartialTransfer partial : idle) {
            if (freed < neededBytes && held.getOrDefault(partial.sender(), 0L) > bytesMax / 4) {
                held.merge(partial.sender(), -partial.bytes(), Long::sum);
                freed += partial.bytes();
                selected.add(partial);
            }
        }
        return selected;
    }

    /** Returns the size of everything in the inbox but the staging area. */
    long finished() throws IOException {
        return measure(staging.inbox(), Set.copyOf(staging.folders()));
    }

    private static String text(long bytes) {
        return SizeText.of((double) bytes);
    }

    /** Adds up what is below a folder, without following links. */
    static long measure(Path top, Set<Path> uncounted) throws IOException {
        long[] bytes = {0};
        Files.walkFileTree(top, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path one, BasicFileAttributes attributes) {
                if (uncounted.contains(one)) {
                    return FileVisitResult.SKIP_SUBTREE;
                }
                bytes[0] += one.equals(top) ? 0 : ENTRY_BYTES_MIN;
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
