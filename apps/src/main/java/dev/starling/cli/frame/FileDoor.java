package dev.starling.cli.frame;

import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Files and folders of the user, for those who give and take them. */
public interface FileDoor {
    /**
     * What is to be given.
     *
     * @param leftOut what is there and cannot be given, for people
     */
    record Given(Contents contents, List<String> leftOut) {
        /** What will not be on the other side as it is here, for people. */
        public List<String> notes() {
            Listing listing = contents.listing();
            return Stream.concat(
                            leftOut.stream().map(one -> "left out: " + one),
                            Stream.concat(
                                            Stream.of(listing.name()),
                                            listing.entries().stream().map(Listing.Entry::path))
                                    .distinct()
                                    .filter(path -> path.indexOf('\uFFFD', path.lastIndexOf('/') + 1) >= 0)
                                    .map(path -> "a name has bytes that are no text, and is given as "
                                            + TerminalText.inline(path)))
                    .toList();
        }
    }

    /**
     * Looks at files and folders; several become one folder.
     *
     * @throws dev.starling.peer.PeerException with STORAGE where it cannot be read
     */
    Given give(List<Path> paths);

    /**
     * Looks at a folder or a file of which others may have what can be read.
     *
     * @throws dev.starling.peer.PeerException with STORAGE where that is nothing
     */
    Given share(Path path);

    /**
     * Files that are there and should be those of a listing; nothing can be written to them.
     *
     * @param pieces how many they are looked at in
     * @throws dev.starling.peer.PeerException with STORAGE where one is missing or has another length
     */
    Store.Part there(Path path, Listing listing, int pieces);

    /** Returns the path of each entry of a listing below {@code path}, whether it exists or not. */
    List<Path> locate(Path path, Listing listing);

    /** Where something goes that a stranger has named. */
    Place place(Path folder, String offered);

    /** Where something goes that the user has named. */
    Place place(Path target);

    /** A name in a folder. */
    interface Place {
        Path target();

        boolean exists();

        /** Whether an earlier attempt has left a part there. */
        boolean begun();

        /** Whether something stands there that an attempt at this would replace, and was not left by one. */
        boolean inTheWay(Listing listing);

        /** A name beside it that is free. */
        Place beside();

        Store store();

        /** Returns the store for a listing with symbolic links, given as the target of each link by its path. */
        Store store(Map<String, String> links);
    }
}
