package dev.starling.node.inbox;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.platform.Renames;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The hidden folder in which one transfer stays until it is complete. Its record makes the move into the inbox happen exactly once,
 * wherever the process is interrupted: the record gets the final name before the move, so a record with a name and without data beside
 * it proves that the move has happened.
 *
 * @param folder is named after the sender and the listing, so that the pieces also serve a later delivery of the same files
 */
record StagedTransfer(Path folder) {
    private static final int KEY_BYTES = 16;
    private static final int LABEL_CHARS_MAX = 255;

    /** The content of the record. The name is empty until the data is complete. */
    private record State(Bytes id, String name) {}

    /** The sender of a transfer, and its name in the form of {@link #label}. */
    record Origin(PeerId sender, String name) {}

    static String key(PeerId sender, Listing listing) {
        Hashes.Running hash = new Hashes.Running();
        update(hash, sender + "\0" + listing.folder() + "\0" + listing.name());
        listing.entries().forEach(entry -> update(hash, entry.path() + "\0" + entry.folder() + "\0" + entry.bytes()));
        return hash.digest().slice(0, KEY_BYTES).hex();
    }

    /** Returns the beginning of a listing's name, whose length the sender chooses. */
    static String label(Listing listing) {
        int[] start = listing.name().codePoints().limit(LABEL_CHARS_MAX).toArray();
        return new String(start, 0, start.length);
    }

    private static void update(Hashes.Running hash, String text) {
        byte[] bytes = (text.length() + ":" + text).getBytes(UTF_8);
        hash.update(bytes, 0, bytes.length);
    }

    /** Returns the staged transfers in a folder of the {@link StagingArea}. */
    static List<StagedTransfer> in(Path parent) throws IOException {
        return RecordFolder.list(parent).stream()
                .filter(path -> String.valueOf(path.getFileName()).matches("[0-9a-f]{32}")
                        && Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS))
                .map(StagedTransfer::new)
                .toList();
    }

    private Path data() {
        return folder.resolve("data");
    }

    private Path record() {
        return folder.resolve("record");
    }

    private Optional<State> state() throws IOException {
        try {
            String[] lines = new String(Files.readAllBytes(record()), UTF_8).split("\n", 2);
            return lines.length == 2 && lines[0].matches("[0-9a-f]{32}")
                    ? Optional.of(new State(Bytes.fromHex(lines[0]), lines[1]))
                    : Optional.empty();
        } catch (NoSuchFileException missing) {
            return Optional.empty();
        }
    }

    private void write(Bytes id, String name) throws IOException {
        StagedFile.replace(record(), (id.hex() + "\n" + name).getBytes(UTF_8), StagedFile.Access.OWNER_ONLY);
    }

    /** Returns the origin, if the profile with this tag has begun the transfer. */
    Optional<Origin> origin(String tag) throws IOException {
        try {
            String[] lines = new String(Files.readAllBytes(folder.resolve("origin")), UTF_8).split("\n", 3);
            return lines.length == 3 && lines[0].equals(tag)
                    ? Optional.of(new Origin(PeerId.parse(lines[1]), lines[2]))
                    : Optional.empty();
        } catch (NoSuchFileException | IllegalArgumentException missingOrDamaged) {
            return Optional.empty();
        }
    }

    /** Returns the id of a delivery that has arrived completely, and whose remaining steps were interrupted. */
    Optional<Bytes> completeDelivery() throws IOException {
        boolean hasData = hasCompleteData();
        return state().filter(state -> hasData || !state.name().isEmpty()).map(State::id);
    }

    boolean hasCompleteData() throws IOException {
        return FileTrees.exists(data());
    }

    /** Starts or continues a delivery, and returns the store for its pieces. */
    Store begin(Bytes id, String tag, Origin origin) throws IOException {
        FileSync.createPrivateFolders(folder);
        // Complete data without a record belongs to no known delivery.
        FileTrees.delete(data());
        write(id, "");
        // It is not synced, because a transfer without it still resumes and expires.
        Files.write(folder.resolve("origin"), (tag + "\n" + origin.sender() + "\n" + origin.name()).getBytes(UTF_8));
        return DownloadFolder.at(data());
    }

    /** Moves the complete data durably to the wanted name, or to a numbered one if that is taken, and returns its path. */
    Path publish(DownloadFolder wanted) throws IOException {
        State state = state().orElseThrow(() -> new NoSuchFileException(record().toString()));
        Path target = wanted.target().resolveSibling(state.name());
        if (hasCompleteData()) {
            target = (wanted.exists() ? wanted.withUnusedNameFor(Files.isDirectory(data())) : wanted).target();
            write(state.id(), String.valueOf(target.getFileName()));
            Renames.toUnusedName(data(), target);
        }
        FileSync.folder(target.resolveSibling("."));
        FileSync.folder(folder);
        return target;
    }

    /** Returns whether anything has arrived that a later attempt could use. */
    boolean hasProgress() throws IOException {
        return hasCompleteData()
                || DownloadFolder.at(data()).hasPartialDownload()
                || completeDelivery().isPresent();
    }

    /** Returns the time at which the transfer was last begun or got a piece. */
    Instant lastUse() throws IOException {
        Instant last = Files.getLastModifiedTime(folder).toInstant();
        for (Path entry : RecordFolder.list(folder)) {
            Instant modified = Files.getLastModifiedTime(entry).toInstant();
            // The complete data has the sender's time.
            last = !entry.equals(data()) && modified.isAfter(last) ? modified : last;
        }
        return last;
    }

    /** Removes the folder, and its parent if that is then empty. */
    void discard() throws IOException {
        // The record goes first, because it must not claim that deleted data was moved.
        Files.deleteIfExists(record());
        // An earlier attempt may have deleted the record and failed to sync.
        FileSync.folder(folder);
        FileTrees.delete(folder);
        Path parent = folder.resolveSibling(".").normalize();
        if (RecordFolder.list(parent).isEmpty()) {
            Files.deleteIfExists(parent);
        }
    }
}
