package dev.starling.internal.torrent.disk;

import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.transfer.Listing;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files that the parameter {@code so} of a magnet link selects (BEP 53). Indexes start at 0 and count padding files too.
 *
 * @param ranges empty to select all files
 */
public record FileSelection(List<Range> ranges) {
    public static final FileSelection ALL = new FileSelection(List.of());

    private static final Pattern RANGE = Pattern.compile("([0-9]{1,9})(?:-([0-9]{1,9}))?");

    /** An inclusive range of file indexes. */
    record Range(int first, int last) {}

    /**
     * Parses the values of {@code so}.
     *
     * @throws IllegalArgumentException if a value is not a list such as {@code 0,2,4-6}
     */
    public static FileSelection parse(List<String> values) {
        List<Range> ranges = new ArrayList<>();
        for (String item : String.join(",", values).split(",", -1)) {
            Matcher range = RANGE.matcher(item.strip());
            if (range.matches()) {
                int first = Integer.parseInt(range.group(1));
                ranges.add(new Range(first, range.group(2) == null ? first : Integer.parseInt(range.group(2))));
            } else if (!item.isBlank()) {
                throw new IllegalArgumentException(
                        "so= in the magnet link must list file numbers such as 0,2,4-6, not \"" + item + "\"");
            }
        }
        return new FileSelection(ranges);
    }

    private boolean selects(int index) {
        return ranges.isEmpty() || ranges.stream().anyMatch(range -> range.first() <= index && index <= range.last());
    }

    /** Returns the selected entries of the torrent's listing, which has no padding. */
    public BitSet entries(Metainfo torrent) {
        BitSet selected = new BitSet();
        int entry = 0;
        for (int index = 0; index < torrent.files().size(); index++) {
            if (!torrent.files().get(index).padding()) {
                selected.set(entry++, selects(index));
            }
        }
        return selected;
    }

    /** Returns the listing with only the selected entries. */
    public Listing filter(Metainfo torrent, Listing all) {
        return new Listing(
                all.name(),
                all.folder(),
                entries(torrent).stream().mapToObj(all.entries()::get).toList());
    }

    /** Returns the pieces that contain no byte of a selected file. */
    public BitSet unwantedPieces(Metainfo torrent) {
        BitSet selected = entries(torrent);
        BitSet unwanted = new BitSet();
        if (selected.cardinality()
                < torrent.files().stream().filter(file -> !file.padding()).count()) {
            PieceMap map = new PieceMap(torrent);
            for (int piece = 0; piece < torrent.pieces(); piece++) {
                unwanted.set(piece, map.ofPiece(piece).stream().noneMatch(span -> selected.get(span.entry())));
            }
        }
        return unwanted;
    }
}
