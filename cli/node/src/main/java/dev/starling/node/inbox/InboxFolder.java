package dev.starling.node.inbox;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The folder of an inbox, and the limits on its unfinished transfers. The caller keeps changes from running concurrently.
 *
 * <p>An unfinished transfer is removed after 7 days, when its files change or the disk fails, when its sender begins another version of the
 * same name, and when its contact is removed. A sender keeps at most 16, and at most a quarter of the limit when another sender needs the
 * space.
 */
final class InboxFolder {
    private final Path path;
    private final String tag;
    private final long bytesMax;
    private final Receipts receipts;
    private final Consumer<String> notes;
    private final Consumer<Limit> reached;

    InboxFolder(Path path, Path profileData, long bytesMax, Consumer<String> notes, Consumer<Limit> reached) {
        this.path = path.toAbsolutePath();
        this.bytesMax = bytesMax;
        this.notes = notes;
        this.reached = reached;
        tag = StagingArea.tagOf(profileData);
        receipts = new Receipts(profileData);
    }

    Path path() {
        return path;
    }

    /**
     * Finds the folder, which the user may have moved, deleted or linked elsewhere, and creates it again if necessary. Its parent is
     * not created, because that may be on a disk that has been removed.
     */
    StagingArea open() throws IOException {
        if (isDeleted()) {
            Files.createDirectory(path);
            FileSync.folder(path.resolveSibling("."));
            notes.accept("the inbox " + path + " was missing, and has been created again");
        }
        return locate();
    }

    private boolean isDeleted() {
        return Files.notExists(path, LinkOption.NOFOLLOW_LINKS) && Files.isWritable(path.resolveSibling("."));
    }

    StagingArea locate() throws IOException {
        if (!Files.isDirectory(path)) {
            throw new IOException("the inbox is missing; its owner must restore that folder, or connect its disk");
        }
        if (!Files.isWritable(path)) {
            throw new IOException("permission denied, because the inbox is not writable");
        }
        return new StagingArea(path.toRealPath(), tag);
    }

    InboxStatus status(Set<StagedTransfer> running) {
        if (isDeleted()) {
            return new InboxStatus(path, 0, bytesMax, List.of(), Optional.empty());
        }
        try {
            StagingArea staging = locate();
            List<PartialTransfer> partials = staging.partials(running);
            long used = new InboxSpace(staging, bytesMax, reached).finished()
                    + partials.stream().mapToLong(PartialTransfer::bytes).sum();
            return new InboxStatus(path, used, bytesMax, partials, Optional.empty());
        } catch (IOException e) {
            return new InboxStatus(path, 0, bytesMax, List.of(), Optional.of(FileProblems.text(e)));
        }
    }

    /** Removes the transfers that have expired or whose senders may no longer send, and returns whether others remain. */
    boolean removeAbandoned(Set<StagedTransfer> running, Instant now, Predicate<PeerId> allowed) throws IOException {
        boolean remaining = false;
        for (StagedTransfer staged : locate().transfers()) {
            try {
                if (running.contains(staged)) {
                    remaining = true;
                } else if (staged.lastUse().plus(StagingArea.LIFETIME).isBefore(now)) {
                    remove(staged, "it has been unfinished for " + StagingArea.LIFETIME.toDays() + " days");
                } else if (staged.origin(tag)
                        .filter(origin -> !allowed.test(origin.sender()))
                        .isPresent()) {
                    remove(staged, "its sender is no longer a contact");
                } else {
                    remaining = true;
                }
            } catch (NoSuchFileException e) {
                // Another process has just completed the transfer.
            } catch (IOException e) {
                notes.accept("cannot check or remove " + staged.folder() + ": " + FileProblems.text(e));
            }
        }
        return remaining;
    }

    /**
     * Removes the interrupted transfers that a new one displaces.
     *
     * @param reserved the final size of each other transfer that has been admitted
     * @throws PeerException with {@code STORAGE} if the new one does not fit
     */
    void makeRoom(
            StagedTransfer staged,
            StagedTransfer.Origin origin,
            long bytes,
            Set<StagedTransfer> running,
            Map<StagedTransfer, Long> reserved)
            throws IOException {
        StagingArea staging = locate();
        List<PartialTransfer> others = new ArrayList<>();
        int ofSender = 1;
        for (PartialTransfer partial : staging.partials(running).reversed()) {
            StagedTransfer other = new StagedTransfer(partial.folder());
            boolean own = !partial.running() && partial.sender().equals(Optional.of(origin.sender()));
            if (own && partial.name().equals(origin.name())) {
                remove(other, "its sender has begun another version");
            } else if (own && ++ofSender > InboxLimits.PARTIALS_PER_SENDER_MAX) {
                remove(other, "its sender has " + InboxLimits.PARTIALS_PER_SENDER_MAX + " newer ones");
                reached.accept(InboxLimits.PARTIALS);
            } else if (!other.equals(staged)) {
                others.addFirst(partial);
            }
        }
        InboxSpace space = new InboxSpace(staging, bytesMax, reached);
        for (PartialTransfer evicted : space.require(origin.sender(), staged, bytes, reserved, others)) {
            remove(new StagedTransfer(evicted.folder()), "another sender needs the space");
            reached.accept(InboxLimits.size("removed an unfinished transfer", bytesMax));
        }
    }

    private void remove(StagedTransfer staged, String reason) throws IOException {
        Optional<StagedTransfer.Origin> origin = staged.origin(tag);
        Optional<Bytes> complete = staged.completeDelivery();
        // The record may be the only proof that the files have been moved into the inbox.
        if (origin.isPresent() && complete.isPresent() && !staged.hasCompleteData()) {
            receipts.add(origin.get().sender(), complete.get());
        }
        staged.discard();
        notes.accept("removed the unfinished transfer "
                + origin.map(known -> "\"" + known.name() + "\"").orElse("in " + staged.folder()) + ", because "
                + reason);
    }
}
