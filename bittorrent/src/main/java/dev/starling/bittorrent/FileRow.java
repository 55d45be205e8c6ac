package dev.starling.bittorrent;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Where a torrent's files lie in its row of bytes, so that a piece is found without going through all of them.
 *
 * @param borders 0, then the end of each file that is not empty
 * @param contentBytes of all files that are no padding
 */
public record FileRow(List<Long> borders, long contentBytes) {
    /** Keeps a copy. */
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

    /** The end of the file that has this byte. */
    long endAt(long position) {
        return borders.get(borderBehind(position));
    }

    /** The length of the file that has this byte. */
    long lengthAt(long position) {
        int behind = borderBehind(position);
        return borders.get(behind) - borders.get(behind - 1);
    }

    private int borderBehind(long position) {
        if (position < 0 || position >= bytes()) {
            throw new IllegalArgumentException("there is no byte " + position + " among " + bytes());
        }
        int found = Collections.binarySearch(borders, position);
        return found >= 0 ? found + 1 : -found - 1;
    }
}
