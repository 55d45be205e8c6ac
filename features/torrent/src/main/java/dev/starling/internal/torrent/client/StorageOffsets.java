package dev.starling.internal.torrent.client;

import dev.starling.internal.torrent.metainfo.Metainfo;
import java.util.Arrays;
import java.util.TreeMap;

/** Maps positions in a torrent to positions in its stored content, which omits the padding files. */
final class StorageOffsets {
    /** Receives one stored part of a range. */
    interface SliceConsumer {
        void part(long position, int offset, int length);
    }

    /**
     * A padding file.
     *
     * @param before the total size of the padding before it
     */
    private record Padding(long begin, long end, long before) {}

    /** The padding files by end position. An empty sentinel comes last. */
    private final TreeMap<Long, Padding> paddings = new TreeMap<>();

    StorageOffsets(Metainfo torrent) {
        long at = 0;
        long before = 0;
        for (Metainfo.File file : torrent.files()) {
            if (file.padding() && file.bytes() > 0) {
                paddings.put(at + file.bytes(), new Padding(at, at + file.bytes(), before));
                before += file.bytes();
            }
            at += file.bytes();
        }
        paddings.put(Long.MAX_VALUE, new Padding(Long.MAX_VALUE, Long.MAX_VALUE, before));
    }

    /** Calls the consumer for each stored part of a range. Its {@code offset} is relative to {@code position}. */
    void forEachSlice(long position, int length, SliceConsumer each) {
        long end = position + length;
        for (long at = position; at < end; ) {
            Padding next = paddings.higherEntry(at).getValue();
            if (next.begin > at) {
                each.part(at - next.before, (int) (at - position), (int) (Math.min(end, next.begin) - at));
            }
            at = next.end;
        }
    }

    /** Tests whether a range contains padding. */
    boolean hasPadding(long position, int length) {
        return paddings.higherEntry(position).getValue().begin < position + length;
    }

    /** Fills a buffer with zeros, which padding then keeps. */
    static void clear(byte[] into, int offset, int length) {
        Arrays.fill(into, offset, offset + length, (byte) 0);
    }
}
