package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.util.List;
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
     * Describes each entry that belongs to the contents but is not listed, such as a link that leads out of the folder. A transfer with
     * omissions delivers the rest, and then fails on both sides.
     */
    default List<String> omissions() {
        return List.of();
    }

    /** Describes the omissions that the caller has {@linkplain #acceptOmissions accepted}, which fail no transfer. */
    default List<String> acceptedOmissions() {
        return List.of();
    }

    /** Returns a view that has no omissions, because the caller accepts them. Closing either closes both. */
    default Contents acceptOmissions() {
        return new AcceptedOmissions(this);
    }

    /**
     * Returns a view for a format without symbolic links, in which each link is a copy of its target. A link to a folder that contains it
     * becomes an omission. Closing either closes both.
     */
    default Contents withoutLinks() {
        return listing().entries().stream().anyMatch(Listing.Entry::isLink) ? new CopiedLinks(this) : this;
    }

    /**
     * Returns the view that unknown peers may read, as in a torrent. It {@linkplain #withoutLinks has no links}, and contents from a folder
     * leave out the hidden entries that the caller has not asked for. Closing either closes both.
     */
    default Contents published() {
        return withoutLinks();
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
