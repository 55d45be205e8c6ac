package dev.starling.internal.host.store;

import java.io.IOException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** The content of a journal file, read through a window, with repaired blocks in the place of damaged ones. Not thread-safe. */
final class JournalBytes {
    static final int WINDOW_BYTES = 256 << 10;

    private final LogFolder folder;
    private final String name;
    private final NavigableMap<Long, byte[]> repairs = new TreeMap<>();
    private long size;
    private byte[] window = new byte[0];
    private long windowStart;

    JournalBytes(LogFolder folder, String name, long size) {
        this.folder = folder;
        this.name = name;
        this.size = size;
    }

    long size() {
        return size;
    }

    /** Returns the repaired blocks by their position. */
    Map<Long, byte[]> repairs() {
        return repairs;
    }

    /** Replaces a block, which may extend the file. */
    void repair(long position, byte[] block) {
        repairs.put(position, block);
        size = Math.max(size, position + block.length);
    }

    /** Returns a copy of a range. Bytes beyond the end of the file are zero. */
    byte[] read(long position, int count) throws IOException {
        byte[] bytes = new byte[count];
        for (long at = position; at < Math.min(position + count, size); at = windowStart + WINDOW_BYTES) {
            if (window.length == 0 || at < windowStart || at >= windowStart + WINDOW_BYTES) {
                windowStart = at - at % WINDOW_BYTES;
                window = folder.read(name, windowStart, WINDOW_BYTES);
            }
            copy(window, windowStart, bytes, position);
        }
        if (!repairs.isEmpty()) {
            repairs.subMap(position - JournalParity.BLOCK_BYTES, position + count)
                    .forEach((start, block) -> copy(block, start, bytes, position));
        }
        return bytes;
    }

    /** Copies the bytes in which two ranges of the file overlap. */
    private static void copy(byte[] from, long fromStart, byte[] to, long toStart) {
        long start = Math.max(fromStart, toStart);
        long end = Math.min(fromStart + from.length, toStart + to.length);
        if (start < end) {
            System.arraycopy(from, (int) (start - fromStart), to, (int) (start - toStart), (int) (end - start));
        }
    }
}
