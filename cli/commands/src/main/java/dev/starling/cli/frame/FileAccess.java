package dev.starling.cli.frame;

import dev.starling.transfer.Contents;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Access to the user's files and folders, for sending and receiving. */
public interface FileAccess {
    /**
     * The files to send.
     *
     * @param hidden the paths of the hidden entries that were left out
     * @param numbered a sentence for each entry whose name was taken by another
     */
    record Offer(Contents contents, List<String> hidden, List<String> numbered) {
        /** Returns the offer for a format without symbolic links. */
        public Offer withoutLinks() {
            return new Offer(contents.withoutLinks(), hidden, numbered);
        }

        /** Returns warnings about entries that are skipped or renamed. */
        public List<String> notes() {
            Listing listing = contents.listing();
            return Stream.concat(
                            Stream.concat(
                                    contents.omissions().stream().map(one -> "left out: " + one), numbered.stream()),
                            Stream.concat(
                                            Stream.of(listing.name()),
                                            listing.entries().stream().map(Listing.Entry::path))
                                    .distinct()
                                    .filter(path -> path.indexOf('\uFFFD', path.lastIndexOf('/') + 1) >= 0)
                                    .map(path -> "a file name is not valid UTF-8 and is sent as "
                                            + TerminalText.inline(path)))
                    .toList();
        }
    }

    /**
     * Lists files and folders for sending; several paths become one folder.
     *
     * @throws dev.starling.peer.PeerException with STORAGE if a path cannot be read
     */
    Offer offer(List<Path> paths, FolderWalk rules);

    /**
     * Opens existing files that should match a listing, read-only.
     *
     * @param pieces the number of pieces that they are divided into
     * @throws dev.starling.peer.PeerException with STORAGE if a file is missing or has a different length
     */
    Store.Part openExisting(Path path, Listing listing, int pieces);

    /** Returns the destination in a folder for a name that an untrusted peer chose. */
    DownloadTarget downloadTarget(Path folder, String offered);

    /** Returns the destination at a path that the user chose. */
    DownloadTarget downloadTarget(Path target);

    /** The destination of a download. */
    interface DownloadTarget {
        Path target();

        boolean exists();

        /** Returns whether an earlier attempt left a partial download. */
        boolean hasPartialDownload();

        /** Returns whether the download would overwrite something other than its own partial download. */
        boolean wouldOverwrite(Listing listing);

        /** Returns a destination with an unused name in the same folder. */
        DownloadTarget withUnusedName();

        Store store();
    }
}
