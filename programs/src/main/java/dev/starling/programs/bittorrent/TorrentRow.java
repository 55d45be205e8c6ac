package dev.starling.programs.bittorrent;

import dev.starling.bittorrent.Metainfo;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Where the bytes of a torrent are in its files: the same, but for padding, which is in no file. */
final class TorrentRow {
    /** What is read or written of the files. */
    interface Each {
        void part(long position, int offset, int length);
    }

    private record Padding(long begin, long end) {}

    private final List<Padding> paddings = new ArrayList<>();

    TorrentRow(Metainfo torrent) {
        long at = 0;
        for (Metainfo.File file : torrent.files()) {
            if (file.padding() && file.bytes() > 0) {
                paddings.add(new Padding(at, at + file.bytes()));
            }
            at += file.bytes();
        }
    }

    /** Calls for each stretch that is in files; {@code offset} counts from {@code position}. */
    void of(long position, int length, Each each) {
        long at = position;
        long end = position + length;
        long before = 0;
        for (Padding padding : paddings) {
            if (padding.end <= at) {
                before += padding.end - padding.begin;
                continue;
            }
            if (padding.begin >= end) {
                break;
            }
            if (padding.begin > at) {
                each.part(at - before, (int) (at - position), (int) (padding.begin - at));
            }
            before += padding.end - padding.begin;
            at = Math.min(end, padding.end);
        }
        if (at < end) {
            each.part(at - before, (int) (at - position), (int) (end - at));
        }
    }

    /** Zeros where there is no file. */
    static void clear(byte[] into, int offset, int length) {
        Arrays.fill(into, offset, offset + length, (byte) 0);
    }
}
