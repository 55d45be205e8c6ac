package dev.starling.transfer;

import java.util.Optional;

/** What somebody gives. Read from several threads. */
public interface Contents extends AutoCloseable {
    /** What there is; the same each time. */
    Listing listing();

    /** Returns the nine permission bits of the listing's folder, or 0 if they are unknown. */
    default int folderMode() {
        return 0;
    }

    /**
     * Reads from the row of all files.
     *
     * @throws dev.starling.peer.PeerException with STORAGE where that cannot be read, or is shorter than it was
     */
    void read(long position, byte[] into, int offset, int length);

    /** What has changed since it was listed, for people. */
    Optional<String> changed();

    /** The same of one file, where that can be told by itself. */
    default Optional<String> changed(Listing.Entry entry) {
        return changed();
    }

    @Override
    void close();
}
