package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.Metainfo;
import java.util.Arrays;
import java.util.TreeMap;

/** Where the bytes of a torrent are in its files: the same, but for padding, which is in no file. */
final class TorrentRow {
    /** What is read or written of the files. */
    interface Each {
        void part(long position, int offset, int length);
    }

    /** @param before the bytes of all paddings before it */
    private record Padding(long begin, long end, long before) {}

    /** By their ends; the last one is empty, and stands behind everything. */
    private final TreeMap<Long, Padding> paddings = new TreeMap<>();

    TorrentRow(Metainfo torrent) {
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

    /** Calls for each stretch that is in files; {@code offset} counts from {@code position}. */
    void of(long position, int length, Each each) {
        long end = position + length;
        for (long at = position; at < end; ) {
            Padding next = paddings.higherEntry(at).getValue();
            if (next.begin > at) {
                each.part(at - next.before, (int) (at - position), (int) (Math.min(end, next.begin) - at));
            }
            at = next.end;
        }
    }

    /** Whether some of these bytes are in no file. */
    boolean hasPadding(long position, int length) {
        return paddings.higherEntry(position).getValue().begin < position + length;
    }

    /** Zeros where there is no file. */
    static void clear(byte[] into, int offset, int length) {
        Arrays.fill(into, offset, offset + length, (byte) 0);
    }
}
