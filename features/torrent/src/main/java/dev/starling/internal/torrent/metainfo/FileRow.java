package dev.starling.internal.torrent.metainfo;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The offsets of a torrent's files in its concatenated content, for finding a piece's file by binary search.
 *
 * @param borders 0, followed by the end offset of each non-empty file
 * @param contentBytes the total size without padding files
 */
public record FileRow(List<Long> borders, long contentBytes) {
    /** Copies the list. */
    public FileRow {
        borders = List.copyOf(borders);
    }

    static FileRow of(List<Metainfo.File> files) {
        List<Long> borders = new ArrayList<>(List.of(0L));
        long content = 0;
        for (Metainfo.File file : files) {
            if (file.bytes() > 0) {
                borders.add(borders.getLast() + file.bytes());
                content += file.padding() ? 0 : file.bytes();
            }
        }
        return new FileRow(borders, content);
    }

    long bytes() {
        return borders.getLast();
    }

    /** Returns the end offset of the file that contains a position. */
    long endAt(long position) {
        return borders.get(borderBehind(position));
    }

    /** Returns the length of the file that contains a position. */
    long lengthAt(long position) {
        int behind = borderBehind(position);
        return borders.get(behind) - borders.get(behind - 1);
    }

    private int borderBehind(long position) {
        if (position < 0 || position >= bytes()) {
            throw new IllegalArgumentException(
                    "the position " + position + " is outside the torrent, which has " + bytes() + " bytes");
        }
        int found = Collections.binarySearch(borders, position);
        return found >= 0 ? found + 1 : -found - 1;
    }
}
