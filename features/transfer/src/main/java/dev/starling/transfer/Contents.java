package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import java.util.Optional;

/**
 * The files that a sender offers, read as one concatenated sequence of bytes. An implementation must be thread-safe,
 * and its methods may block on the disk.
 */
public interface Contents extends AutoCloseable {
    /** Returns the list of files and folders, which never changes. */
    Listing listing();

    /** Returns the nine permission bits of the listing's folder, or 0 if they are unknown. */
    default int folderMode() {
        return 0;
    }

    /**
     * Reads exactly {@code length} bytes, starting at a byte position in the concatenation of all files.
     *
     * @throws dev.starling.peer.PeerException with {@code STORAGE} if a file cannot be read or has become shorter
     */
    void read(long position, byte[] into, int offset, int length);

    /** Returns a human-readable description of a change since the listing was made, or empty if nothing has changed. */
    Optional<String> changed();

    /** Like {@link #changed()}, for one file. The default implementation checks all files. */
    default Optional<String> changed(Listing.Entry entry) {
        return changed();
    }

    /**
     * Returns a hash that is the same whenever the same unchanged files are listed, also in another process. The default implementation
     * covers only the listing.
     */
    default Bytes fingerprint() {
        return Bytes.wrap(Hashes.sha256(listing().encode(folderMode())));
    }

    @Override
    void close();
}
