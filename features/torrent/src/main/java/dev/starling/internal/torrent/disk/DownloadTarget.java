package dev.starling.internal.torrent.disk;

import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.peer.PeerException;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Chooses the store of a download: a partial download, another program's unfinished files, or existing files that are only read. */
public final class DownloadTarget {
    private final Path folder;
    private final @Nullable String name;
    private final FileSelection selection;
    private volatile Store.@Nullable Part opened;
    /** The target, if it exists and is only read. */
    private volatile @Nullable Path readOnly;

    /** @param name the name in the folder, or null for the torrent's own */
    public DownloadTarget(Path folder, @Nullable String name, FileSelection selection) {
        this.folder = folder;
        this.name = name;
        this.selection = selection;
    }

    /** Creates the folder if it is missing. */
    public void createFolder() {
        if (Files.exists(folder) && !Files.isDirectory(folder)) {
            throw Subcode.UNUSABLE_TARGET.exception(
                    PeerException.Code.STORAGE, folder + " is not a folder; " + FileMessages.OTHER_PATH);
        }
        try {
            FileSync.createFolders(folder);
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot create the folder " + folder + ": " + FileProblems.text(e), e);
        }
    }

    /** Opens the store. It blocks on the disk. */
    public Store.Part open(Metainfo torrent) {
        Store.Part part = choose(torrent);
        opened = part;
        return part;
    }

    private Store.Part choose(Metainfo torrent) {
        DownloadFolder to = name == null
                ? DownloadFolder.of(folder, TorrentListing.name(torrent))
                : DownloadFolder.at(folder.resolve(name));
        TorrentListing files = TorrentListing.of(torrent);
        Listing listing = selection.filter(torrent, files.listing());
        boolean partial = listing.entries().size() < files.listing().entries().size();
        if (listing.entries().isEmpty()) {
            throw new PeerException(
                    PeerException.Code.NOT_FOUND,
                    "the file selection (so=) in the magnet link selects no file; the torrent's files have the numbers 0 to "
                            + (torrent.files().size() - 1));
        }
        if (to.exists()) {
            if (partial) {
                throw Subcode.UNUSABLE_TARGET.exception(
                        PeerException.Code.STORAGE, to.target() + " exists" + FileMessages.ELSEWHERE);
            }
            return existing(torrent, to.target(), files);
        }
        OptionalLong free = to.freeBytes();
        if (free.isPresent() && free.getAsLong() < listing.bytes() && !to.hasPartialDownload()) {
            throw Subcode.UNUSABLE_TARGET.exception(
                    PeerException.Code.STORAGE,
                    to.target() + " needs " + SizeText.of((double) listing.bytes()) + ", but only "
                            + SizeText.of((double) free.getAsLong()) + " are free there; free some space, or "
                            + FileMessages.OTHER_PATH);
        }
        Store.Part part = to.withLinks(files.links()).part(listing, torrent.pieceBytes());
        return partial ? new SelectedFiles(torrent, files.listing(), selection, part) : part;
    }

    private Store.Part existing(Metainfo torrent, Path target, TorrentListing files) {
        Listing listing = files.withoutLinks();
        if (Files.isDirectory(target) != listing.folder()) {
            throw Subcode.UNUSABLE_TARGET.exception(
                    PeerException.Code.STORAGE,
                    target + " exists, and the torrent is a " + (listing.folder() ? "folder" : "file")
                            + FileMessages.ELSEWHERE);
        }
        try {
            // An earlier run may have ended between giving the download its name and the sync.
            FileSync.folder(folder.toAbsolutePath());
        } catch (IOException e) {
            throw new PeerException(
                    PeerException.Code.STORAGE, "cannot sync the folder " + folder + ": " + FileProblems.text(e), e);
        }
        PartialDownloadStore begun =
                new PartialDownloadStore(torrent, target, files, SeededFiles.locate(target, files.listing()));
        if (begun.isUnfinished()) {
            begun.examine();
            return begun;
        }
        readOnly = target;
        try {
            return SeededFiles.of(target, listing, torrent.pieces());
        } catch (PeerException other) {
            throw Subcode.UNUSABLE_TARGET.exception(other.code(), other.getMessage() + FileMessages.ELSEWHERE, other);
        }
    }

    /** Throws if the target is only read and not all of its pieces are valid. */
    public void requireWritableOrValid(Metainfo torrent, BitSet valid) {
        Path existing = readOnly;
        if (existing != null && valid.cardinality() < torrent.pieces()) {
            throw Subcode.UNUSABLE_TARGET.exception(
                    PeerException.Code.STORAGE,
                    existing + " exists, and " + FileMessages.mismatch(torrent, valid) + FileMessages.ELSEWHERE);
        }
    }

    /** Reports how the saved files differ from the torrent, and returns their path. It throws if an entry is missing. */
    public Path finished(String location, Consumer<String> notices) {
        Objects.requireNonNull(opened).reportChanges(notices);
        List<String> omissions = opened.unsavedEntries();
        if (!omissions.isEmpty()) {
            throw Subcode.INCOMPLETE.exception(
                    PeerException.Code.STORAGE,
                    location + " is saved, but lacks " + omissions.getFirst()
                            + (omissions.size() == 1 ? "" : " and " + (omissions.size() - 1) + " more")
                            + "; all regular files are complete");
        }
        return folder.getFileSystem().getPath(location);
    }
}
