package dev.starling.transfer;

import dev.starling.peer.PeerException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Where files go that somebody gets. */
public interface Store {
    /** How many bytes have room; empty where that is not known. */
    OptionalLong free();

    /**
     * Begins to take, or goes on where an earlier attempt at the same has ended.
     *
     * @throws dev.starling.peer.PeerException with STORAGE where that cannot be, with the reason for people
     */
    Part part(Listing listing);

    /**
     * The same, in pieces of another length.
     *
     * @param pieceBytes the length of each but the last
     */
    default Part part(Listing listing, int pieceBytes) {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "this place takes pieces of one length only");
    }

    /**
     * Begins to take a folder that comes as a zip file.
     *
     * @param bytes of the zip file
     * @param contentBytes of the files in it, as the sender says
     */
    Part zipped(String name, long bytes, long contentBytes);

    /** What is there of something. Used from several threads. */
    interface Part extends AutoCloseable {
        /** The pieces that an earlier attempt has written, as far as this can tell. */
        BitSet present();

        /** Writes into the row of all files. */
        void write(long position, byte[] from, int offset, int length);

        /** The same for what remains of a buffer, which is left as it is. A direct one spares files a copy. */
        default void write(long position, ByteBuffer from) {
            byte[] bytes = new byte[from.remaining()];
            from.get(from.position(), bytes);
            write(position, bytes, 0, bytes.length);
        }

        /** Reads what was written. */
        void read(long position, byte[] into, int offset, int length);

        /** The same into what remains of a buffer, whose position stays. */
        default void read(long position, ByteBuffer into) {
            byte[] bytes = new byte[into.remaining()];
            read(position, bytes, 0, bytes.length);
            into.put(into.position(), bytes);
        }

        /** A piece is there as a whole; a later attempt need not get it again. */
        void has(int piece);

        /** Sets the nine permission bits that the listing's folder gets when it is finished; 0 means that they are unknown. */
        default void folderMode(int mode) {}

        /** Passes on a sentence for each name that was changed and each entry that was left out. Call this after {@link #finish}. */
        default void reportChanges(Consumer<String> to) {}

        /**
         * All is there: it takes its name, and can be read as before.
         *
         * @return where it is, for people
         */
        String finish();

        /** Nothing more is written; what is there stays for a later attempt, unless it was finished. */
        @Override
        void close();
    }
}
