package dev.starling.transfer;

import dev.starling.internal.core.crypto.Hashes;

/** Computes the SHA-256 hashes of a listing's pieces. It is not thread-safe. */
final class PieceHashes {
    /** The size of a read, which fits into a core's cache. */
    private static final int READ_BYTES = 128 << 10;
    /** The JVM uses the processor's SHA instructions only after many calls, so small steps reach them sooner. */
    private static final int STEP_BYTES = 4 << 10;

    private static final byte[] ZEROS = new byte[READ_BYTES];

    /** The source of the bytes. */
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
            // A truncated partial file leaves the buffer unchanged, so it is cleared first.
            System.arraycopy(ZEROS, 0, buffer, 0, count);
            source.read((long) piece * listing.pieceBytes() + at, buffer, 0, count);
            for (int from = 0; from < count; from += STEP_BYTES) {
                hash.update(buffer, from, Math.min(STEP_BYTES, count - from));
            }
        }
        return hash.digest().backingArray();
    }
}
