package dev.starling.internal.torrent.disk;

import dev.starling.internal.torrent.metainfo.Metainfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/** Maps a torrent's pieces to its files. A store's positions count only the bytes of files; a torrent's also count padding. */
final class PieceMap {
    /**
     * A range inside one file.
     *
     * @param entry the file's index in the listing
     * @param inFile where the range begins in the file
     * @param offset where it begins in the range that was asked for
     */
    record Span(int entry, long inFile, int offset, int length) {}

    private record File(int entry, long storeBegin, long torrentBegin, long bytes) {}

    private final Metainfo torrent;
    private final TreeMap<Long, File> byStorePosition = new TreeMap<>();
    private final TreeMap<Long, File> byTorrentPosition = new TreeMap<>();

    PieceMap(Metainfo torrent) {
        this.torrent = torrent;
        int entry = 0;
        long inStore = 0;
        long inTorrent = 0;
        for (Metainfo.File file : torrent.files()) {
            if (!file.padding()) {
                File placed = new File(entry++, inStore, inTorrent, file.bytes());
                if (file.bytes() > 0) {
                    byStorePosition.put(inStore, placed);
                    byTorrentPosition.put(inTorrent, placed);
                }
                inStore += file.bytes();
            }
            inTorrent += file.bytes();
        }
    }

    /** Returns the ranges of files that make up a piece. */
    List<Span> ofPiece(int piece) {
        return spans(byTorrentPosition, (long) piece * torrent.pieceBytes(), torrent.bytesOf(piece));
    }

    /** Returns the ranges of files at a position of the store. */
    List<Span> ofStore(long position, int length) {
        return spans(byStorePosition, position, length);
    }

    /** Converts a position of the store that is inside a file to a position of the torrent. */
    long torrentPosition(long storePosition) {
        File file = byStorePosition.floorEntry(storePosition).getValue();
        return file.torrentBegin() + storePosition - file.storeBegin();
    }

    private static List<Span> spans(NavigableMap<Long, File> files, long position, int length) {
        List<Span> spans = new ArrayList<>();
        Long first = files.floorKey(position);
        for (Map.Entry<Long, File> file :
                files.subMap(first == null ? 0 : first, position + length).entrySet()) {
            long begin = Math.max(position, file.getKey());
            long end =
                    Math.min(position + length, file.getKey() + file.getValue().bytes());
            if (begin < end) {
                spans.add(new Span(
                        file.getValue().entry(), begin - file.getKey(), (int) (begin - position), (int) (end - begin)));
            }
        }
        return spans;
    }
}
