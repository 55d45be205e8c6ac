package dev.starling.transfer;

import dev.starling.identity.Hashes;

/** SHA-256 of a listing's pieces. For one thread. */
final class PieceHashes {
    /** So many stay in a core's cache. */
    private static final int READ_BYTES = 128 << 10;
    /** The processor's instructions are used once the hash has been called often: whole pieces would go without them for long. */
    private static final int STEP_BYTES = 4 << 10;

    private static final byte[] ZEROS = new byte[READ_BYTES];

    /** Where the bytes are. */
    interface Source {
        void read(long position, byte[] into, int offset, int length);
    }

    private final Listing listing;
    private final Source source;
    private final byte[] buffer = new byte[READ_BYTES];

    PieceHashes(Listing listing, Source source) {
        this.listing = listing;
        this.source = source;
    }

    byte[] of(int piece) {
        Hashes.Running hash = new Hashes.Running();
        int length = listing.bytesOf(piece);
        for (int at = 0; at < length; at += READ_BYTES) {
            int count = Math.min(READ_BYTES, length - at);
            // Of a part that has lost its end nothing is read.
            System.arraycopy(ZEROS, 0, buffer, 0, count);
            source.read((long) piece * listing.pieceBytes() + at, buffer, 0, count);
            for (int from = 0; from < count; from += STEP_BYTES) {
                hash.update(buffer, from, Math.min(STEP_BYTES, count - from));
            }
        }
        return hash.end().shared();
    }
}
