package dev.starling.internal.quic.stream;

import java.util.ArrayDeque;

/** Recycles the buffer memory of streams, and counts how much of it each connection uses. */
public final class ChunkPool {
    static final int CHUNK_BYTES = 8 << 10;

    private static final int FREE_CHUNKS_MAX = 256;

    private final ArrayDeque<byte[]> free = new ArrayDeque<>();
    private final long scarceBytes;
    private long usedBytes;
    private int accountsInUse;

    /** Creates a pool that counts as scarce above a size. It never refuses memory. */
    public ChunkPool(long scarceBytes) {
        this.scarceBytes = scarceBytes;
    }

    public long usedBytes() {
        return usedBytes;
    }

    public Account openAccount() {
        return new Account();
    }

    /** The share of one connection. */
    public final class Account {
        private long bytes;
        private long overheadBytes;

        private Account() {}

        public long bytes() {
            return bytes;
        }

        /** Sets the estimate for the memory outside chunks. It is rounded down to whole chunks, so an idle connection has none. */
        public void setOverhead(long estimate) {
            long rounded = estimate - estimate % CHUNK_BYTES;
            add(rounded - overheadBytes);
            overheadBytes = rounded;
        }

        public boolean isScarce() {
            return usedBytes > scarceBytes;
        }

        /** Returns an equal share of the memory that remains usable when it is scarce. */
        long fairShareBytes() {
            return scarceBytes / 2 / Math.max(1, accountsInUse);
        }

        byte[] take() {
            add(CHUNK_BYTES);
            return free.isEmpty() ? new byte[CHUNK_BYTES] : free.removeLast();
        }

        void recycle(byte[] chunk) {
            add(-CHUNK_BYTES);
            if (free.size() < FREE_CHUNKS_MAX) {
                free.addLast(chunk);
            }
        }

        private void add(long change) {
            accountsInUse += Long.signum(bytes + change) - Long.signum(bytes);
            bytes += change;
            usedBytes += change;
        }
    }
}
