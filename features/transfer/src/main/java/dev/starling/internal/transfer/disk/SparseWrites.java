package dev.starling.internal.transfer.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Writes to a file and skips long runs of zeros, so that a sparse file stays sparse. */
public final class SparseWrites {
    private static final int BLOCK_BYTES = 256 << 10;
    private static final int HOLE_BYTES_MIN = 16 << 10;
    private static final byte[] ZEROS = new byte[BLOCK_BYTES];

    private SparseWrites() {}

    /** Returns whether anything was skipped. The file may then be shorter than the end of the data. */
    public static boolean write(FileChannel channel, long position, ByteBuffer data) throws IOException {
        boolean skipped = false;
        for (int at = 0; at < data.limit(); at += BLOCK_BYTES) {
            ByteBuffer block = data.slice(at, Math.min(BLOCK_BYTES, data.limit() - at));
            if (block.limit() >= HOLE_BYTES_MIN
                    && isZero(block)
                    && readsAsZero(channel, position + at, block.limit())) {
                skipped = true;
                continue;
            }
            while (block.hasRemaining()) {
                channel.write(block, position + at + block.position());
            }
        }
        return skipped;
    }

    /** An earlier attempt, or a piece that failed its hash, may have left other bytes. */
    private static boolean readsAsZero(FileChannel channel, long position, int length) throws IOException {
        if (position >= channel.size()) {
            return true;
        }
        ByteBuffer present = ByteBuffer.allocate(length);
        read(channel, position, present);
        return isZero(present.flip());
    }

    /** Fills a buffer whose position is 0. Bytes beyond the end of the file are zeros. */
    public static void read(FileChannel channel, long position, ByteBuffer into) throws IOException {
        while (into.hasRemaining() && channel.read(into, position + into.position()) >= 0) {
            // Reads until the buffer is full or the file ends.
        }
        while (into.hasRemaining()) {
            into.put(ZEROS, 0, Math.min(ZEROS.length, into.remaining()));
        }
    }

    private static boolean isZero(ByteBuffer block) {
        return block.mismatch(ByteBuffer.wrap(ZEROS, 0, block.remaining())) < 0;
    }
}
