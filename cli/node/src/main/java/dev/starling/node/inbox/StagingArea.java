package dev.starling.node.inbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.transfer.Listing;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.AccessMode;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The hidden folders of an inbox in which one profile stages its transfers. Users can share an inbox, but a staging folder is private.
 * A profile that finds the usual one taken therefore uses one whose name ends with its tag.
 *
 * @param inbox the real path of the inbox
 * @param tag distinguishes the profiles that share the inbox
 */
record StagingArea(Path inbox, String tag) {
    /** A sender cannot choose this name, because leading dots are removed. */
    private static final String NAME = ".starling-partial";

    /** The time after its last piece at which an unfinished transfer is removed. */
    static final Duration LIFETIME = Duration.ofDays(7);

    static String tagOf(Path profileData) {
        byte[] path = profileData.toAbsolutePath().normalize().toString().getBytes(UTF_8);
        return Bytes.of(Hashes.sha256(path), 0, 4).hex();
    }

    /** Returns the folders that this user can stage transfers in, the preferred one first. They need not exist. */
    List<Path> folders() throws IOException {
        Path usual = inbox.resolve(NAME);
        Path tagged = inbox.resolve(NAME + "-" + tag);
        List<Path> usable = new ArrayList<>();
        for (Path folder : List.of(usual, tagged)) {
            if (isUsable(folder)) {
                usable.add(folder);
            }
        }
        if (usable.isEmpty()) {
            throw new IOException("its hidden folder " + tagged.getFileName() + " is not usable; remove it");
        }
        return usable;
    }

    private static boolean isUsable(Path folder) throws IOException {
        try {
            if (!Files.readAttributes(folder, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS)
                    .isDirectory()) {
                return false;
            }
            folder.getFileSystem().provider().checkAccess(folder, AccessMode.READ, AccessMode.WRITE);
            return true;
        } catch (NoSuchFileException missing) {
            return true;
        } catch (AccessDeniedException foreign) {
            return false;
        }
    }

    /** Returns the place of a transfer, which has the pieces of any earlier attempt. */
    StagedTransfer stage(PeerId sender, Listing listing) throws IOException {
        String key = StagedTransfer.key(sender, listing);
        List<Path> folders = folders();
        Path last = folders.getLast().resolve(key);
        return new StagedTransfer(
                FileTrees.exists(last) ? last : folders.getFirst().resolve(key));
    }

    /** Returns the staged transfers. */
    List<StagedTransfer> transfers() throws IOException {
        List<StagedTransfer> all = new ArrayList<>();
        for (Path folder : folders()) {
            all.addAll(StagedTransfer.in(folder));
        }
        return all;
    }

    /** Describes and measures the staged transfers, the least recently used first. */
    List<PartialTransfer> partials(Set<StagedTransfer> running) throws IOException {
        List<PartialTransfer> all = new ArrayList<>();
        for (StagedTransfer staged : transfers()) {
            try {
                Optional<StagedTransfer.Origin> origin = staged.origin(tag);
                all.add(new PartialTransfer(
                        staged.folder(),
                        origin.map(StagedTransfer.Origin::sender),
                        origin.map(StagedTransfer.Origin::name).orElse(""),
                        InboxSpace.measure(staged.folder(), Set.of()),
                        staged.lastUse().plus(LIFETIME),
                        running.contains(staged)));
            } catch (NoSuchFileException | AccessDeniedException e) {
                // The transfer has just been completed, or it belongs to another user.
            }
        }
        all.sort(Comparator.comparing(PartialTransfer::expires));
        return all;
    }
}
