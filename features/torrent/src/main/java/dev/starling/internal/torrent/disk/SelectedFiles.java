package dev.starling.internal.torrent.disk;

import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * Presents a store of the selected files as a store of the whole torrent. A piece at the edge of a selected file also has bytes of its
 * neighbours, which are needed to verify and upload it. They are kept in a sparse temporary file, so a resumed download repeats these pieces.
 */
public final class SelectedFiles implements Store.Part {
    private final Store.Part selected;
    private final PieceMap map;
    /** The offset of each entry in {@link #selected}; negative if it is not selected. */
    private final long[] begins;
    /** The store numbers the wanted pieces consecutively; this holds their numbers in the torrent. */
    private final int[] pieces;

    private final ScratchFile neighbours = new ScratchFile();

    public SelectedFiles(Metainfo torrent, Listing all, FileSelection selection, Store.Part selected) {
        this.selected = selected;
        map = new PieceMap(torrent);
        BitSet entries = selection.entries(torrent);
        begins = new long[all.entries().size()];
        long position = 0;
        for (int entry = 0; entry < begins.length; entry++) {
            begins[entry] = entries.get(entry) ? position : -1;
            position += entries.get(entry) ? all.entries().get(entry).bytes() : 0;
        }
        BitSet unwanted = selection.unwantedPieces(torrent);
        pieces = IntStream.range(0, torrent.pieces())
                .filter(piece -> !unwanted.get(piece))
                .toArray();
    }

    @Override
    public BitSet present() {
        BitSet present = new BitSet();
        selected.present().stream().filter(index -> index < pieces.length).forEach(index -> present.set(pieces[index]));
        return present;
    }

    @Override
    public void write(long position, byte[] from, int offset, int length) {
        for (PieceMap.Span span : map.ofStore(position, length)) {
            if (begins[span.entry()] >= 0) {
                selected.write(begins[span.entry()] + span.inFile(), from, offset + span.offset(), span.length());
            } else {
                neighbours.write(position + span.offset(), from, offset + span.offset(), span.length());
            }
        }
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        for (PieceMap.Span span : map.ofStore(position, length)) {
            if (begins[span.entry()] >= 0) {
                selected.read(begins[span.entry()] + span.inFile(), into, offset + span.offset(), span.length());
            } else {
                neighbours.read(position + span.offset(), into, offset + span.offset(), span.length());
            }
        }
    }

    @Override
    public void markComplete(int piece) {
        selected.markComplete(Arrays.binarySearch(pieces, piece));
    }

    @Override
    public void reportChanges(Consumer<String> to) {
        selected.reportChanges(to);
    }

    @Override
    public List<String> unsavedEntries() {
        return selected.unsavedEntries();
    }

    @Override
    public String finish() {
        return selected.finish();
    }

    @Override
    public void close() {
        try (neighbours) {
            selected.close();
        }
    }
}
