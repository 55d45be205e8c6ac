package dev.starling.cli.transfer;

import dev.starling.cli.frame.TerminalText;
import dev.starling.internal.transfer.disk.LocalContents;
import dev.starling.transfer.Contents;
import dev.starling.transfer.FolderWalk;
import dev.starling.transfer.Listing;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * The files to send.
 *
 * @param hidden the paths of the hidden entries that were left out
 * @param numbered a sentence for each entry whose name was taken by another
 */
public record FileOffer(Contents contents, List<String> hidden, List<String> numbered) {
    /**
     * Lists files and folders for sending; several paths become one folder.
     *
     * @throws dev.starling.peer.PeerException with STORAGE if a path cannot be read
     */
    public static FileOffer of(List<Path> paths, FolderWalk rules) {
        LocalContents contents = LocalContents.of(paths, rules);
        return new FileOffer(contents, contents.hiddenEntries(), contents.numberedEntries());
    }

    /** Returns the offer for a format without symbolic links. */
    public FileOffer withoutLinks() {
        return new FileOffer(contents.withoutLinks(), hidden, numbered);
    }

    /** Returns warnings about entries that are skipped or renamed. */
    public List<String> notes() {
        Listing listing = contents.listing();
        Stream<String> omitted = contents.omissions().stream().map(one -> "left out: " + one);
        Stream<String> undecodable = Stream.concat(
                        Stream.of(listing.name()), listing.entries().stream().map(Listing.Entry::path))
                .distinct()
                .filter(path -> path.indexOf('\uFFFD', path.lastIndexOf('/') + 1) >= 0)
                .map(path -> "a file name is not valid UTF-8 and is sent as " + TerminalText.inline(path));
        return Stream.concat(Stream.concat(omitted, numbered.stream()), undecodable)
                .toList();
    }
}
