package dev.starling.ipfs;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The storage to which {@link Ipfs#get} writes. {@code IpfsFiles.destination} provides one for a path on the disk. One thread calls the
 * methods, which may block and report failures as {@link PeerException} with {@code STORAGE}.
 */
public interface Destination {
    /** A file, directory or symbolic link of the download. It exists once a method has created it as one of these. */
    interface Item {
        /** Creates a directory, or keeps the one of an earlier attempt. */
        void createDirectory();

        /**
         * Returns a new item in this directory. The calls have the same order in every attempt, so that colliding names get the same
         * replacements.
         *
         * @param name an untrusted name, which is not empty, {@code .} or {@code ..} and has no slash
         */
        Item child(String name);

        /** Returns a new item with an exact name. This default calls {@link #child(String)}, with U+FFFD for bytes that are not UTF-8. */
        default Item child(Bytes name) {
            return child(name.text());
        }

        /** Writes to a file, and creates it if necessary. Parts arrive in any order. */
        void write(long offset, ByteBuffer data);

        /** Returns the current size of a file that an earlier attempt has left, or -1 if there is none. */
        long existingBytes();

        /** Shortens a file that an earlier attempt has left. */
        void truncate(long bytes);

        /** Fills a buffer with what has been written. Bytes that have not been written read as zeros. */
        void read(long offset, ByteBuffer into);

        /** Records a symbolic link with an untrusted target. */
        void createSymlink(String target);

        /** Records a symbolic link with an exact target. This default calls {@link #createSymlink(String)}. */
        default void createSymlink(Bytes target) {
            createSymlink(target.text());
        }
    }

    /**
     * The differences between the content and what was saved.
     *
     * @param renamed a sentence for each entry that has another name, and for each link that has another target
     * @param omitted a sentence for each entry that was not saved
     */
    record Changes(List<String> renamed, List<String> omitted) {}

    /** Begins or resumes the download of the content with this CID, and returns the top item. */
    Item begin(Cid root);

    /** Returns the space for the download in bytes, including what an earlier attempt occupies. Called once, after {@link #begin}. */
    long capacityBytes();

    /** Completes the download, which only now appears under its final name. */
    Changes commit();

    /**
     * Ends a download that has failed after {@link #begin}.
     *
     * @param resumable false if the content was refused, so that what this attempt has written is useless
     */
    void abort(boolean resumable);
}
