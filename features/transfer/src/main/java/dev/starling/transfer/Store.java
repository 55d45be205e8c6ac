package dev.starling.transfer;

import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;

/**
 * The destination of an incoming transfer. {@link DownloadFolder} implements it for a folder on disk. Its
 * methods may block on the disk.
 */
public interface Store {
    /** Returns the free space in bytes, or empty if it is unknown. */
    OptionalLong freeBytes();

    /**
     * Starts a download, or resumes an earlier one of the same content.
     *
     * @throws dev.starling.peer.PeerException with {@code STORAGE} and a human-readable reason if that is not possible
     */
    Part part(Listing listing);

    /**
     * Like {@link #part(Listing)}, with another piece size.
     *
     * @param listing the files to download
     * @param pieceBytes the size of every piece but the last
     * @throws PeerException with {@code UNSUPPORTED} in the default implementation
     */
    default Part part(Listing listing, int pieceBytes) {
        throw new PeerException(
                PeerException.Code.UNSUPPORTED,
                "this store supports only the listing's own piece size; use the piece size that the"
                        + " Listing was created with");
    }

    /**
     * Starts the download of a folder that arrives as a zip file.
     *
     * @param name the name of the folder
     * @param bytes the size of the zip file
     * @param contentBytes the total size of the files in it, according to the sender
     */
    Part zipped(String name, long bytes, long contentBytes);

    /**
     * A partial download. Positions are byte offsets in the concatenation of all files. An implementation must be
     * thread-safe, and throws a {@link PeerException} with {@code STORAGE} if the disk fails.
     */
    interface Part extends AutoCloseable {
        /** Returns the pieces that an earlier attempt is believed to have written. The caller verifies them. */
        BitSet present();

        /** Writes bytes at a position. */
        void write(long position, byte[] from, int offset, int length);

        /** Writes the remaining bytes of a buffer without changing its position. A direct buffer avoids a copy. */
        default void write(long position, ByteBuffer from) {
            byte[] bytes = new byte[from.remaining()];
            from.get(from.position(), bytes);
            write(position, bytes, 0, bytes.length);
        }

        /** Reads bytes that were written before. */
        void read(long position, byte[] into, int offset, int length);

        /** Fills the remaining space of a buffer without changing its position. */
        default void read(long position, ByteBuffer into) {
            byte[] bytes = new byte[into.remaining()];
            read(position, bytes, 0, bytes.length);
            into.put(into.position(), bytes);
        }

        /** Records that a piece is complete, so that a later attempt need not download it again. */
        void markComplete(int piece);

        /** Sets the nine permission bits that the listing's folder gets when it is finished; 0 means that they are unknown. */
        default void folderMode(int mode) {}

        /** Passes on a sentence for each name that was changed and each entry that was left out. Call this after {@link #finish}. */
        default void reportChanges(Consumer<String> to) {}

        /** Describes each entry that could not be saved, by its path and the reason. Call this after {@link #finish}. */
        default List<String> unsavedEntries() {
            return List.of();
        }

        /**
         * Completes the download and gives it its final name. It can still be read afterwards.
         *
         * @return a human-readable description of where it was saved
         */
        String finish();

        /** Closes the files. An unfinished download is kept for a later attempt. */
        @Override
        void close();
    }
}
