package dev.starling.internal.simulator.disk;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The content of a file, both as processes see it and as it is on the medium. */
final class FileData {
    static final int BYTES_MAX = 1 << 30;
    private static final int SECTOR_BYTES = 512;

    /** A write that is not durable yet, or a truncation to {@code position} if it has no bytes. */
    private record Change(long timeNs, int position, byte[] bytes) {}

    private final Deque<Change> pending = new ArrayDeque<>(0);
    private final Content durable = new Content();
    private final Content cached = new Content();
    private boolean forgotten;

    int size() {
        return cached.size;
    }

    int read(ByteBuffer into, long position) {
        if (position >= cached.size) {
            return into.hasRemaining() ? -1 : 0;
        }
        int count = Math.min(into.remaining(), cached.size - (int) position);
        into.put(cached.bytes, (int) position, count);
        return count;
    }

    void write(long nowNs, int position, byte[] bytes) {
        if (bytes.length > 0) {
            add(new Change(nowNs, position, bytes));
        }
    }

    void truncate(long nowNs, int size) {
        add(new Change(nowNs, size, new byte[0]));
    }

    private void add(Change change) {
        syncUntil(change.timeNs() - Disk.WRITEBACK_NS);
        pending.add(change);
        cached.apply(change, change.bytes().length);
    }

    /** Makes the changes up to the given time durable. */
    void syncUntil(long timeNs) {
        while (!pending.isEmpty() && pending.getFirst().timeNs() <= timeNs) {
            Change change = pending.removeFirst();
            durable.apply(change, change.bytes().length);
        }
    }

    /**
     * Forgets the pending writes, which stay readable until the next power cut. Linux marks their pages as clean when a sync fails, so a
     * later sync succeeds without them.
     */
    void failWriteback(long nowNs) {
        syncUntil(nowNs - Disk.WRITEBACK_NS);
        forgotten |= pending.removeIf(change -> change.bytes().length > 0);
    }

    /** Keeps the first few pending changes. Either all later ones are lost, or each is kept, torn or lost independently. */
    void losePower(RandomGenerator random, Consumer<String> effects) {
        if (forgotten) {
            forgotten = false;
            effects.accept("lost-write");
        }
        int intact = random.nextInt(pending.size() + 1);
        boolean reordered = random.nextBoolean();
        int index = 0;
        for (Change change : pending) {
            int length = change.bytes().length;
            int torn = (index == intact || reordered) && random.nextBoolean() ? tornLength(change, random) : 0;
            if (index < intact || (reordered && random.nextBoolean())) {
                durable.apply(change, length);
            } else if (torn > 0) {
                durable.apply(change, torn);
                effects.accept("torn-write");
            } else {
                effects.accept("lost-write");
                // The file system's journal orders a truncation before all later writes.
                reordered &= length > 0;
            }
            index++;
        }
        pending.clear();
        cached.bytes = durable.bytes.clone();
        cached.size = durable.size;
    }

    /** An append can end at any byte, but a sector that exists is replaced as a whole. */
    private int tornLength(Change change, RandomGenerator random) {
        int end = change.position() + random.nextInt(Math.max(1, change.bytes().length));
        return Math.max(0, (end > durable.size ? end : end - end % SECTOR_BYTES) - change.position());
    }

    /** A growing array. The bytes beyond its size are zero. */
    private static final class Content {
        byte[] bytes = new byte[0];
        int size;

        void apply(Change change, int length) {
            int end = change.position() + length;
            if (length == 0) {
                Arrays.fill(bytes, Math.min(end, size), size, (byte) 0);
                size = Math.min(end, size);
                return;
            }
            if (end > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.clamp(2L * bytes.length, end, BYTES_MAX));
            }
            System.arraycopy(change.bytes(), 0, bytes, change.position(), length);
            size = Math.max(size, end);
        }
    }
}
