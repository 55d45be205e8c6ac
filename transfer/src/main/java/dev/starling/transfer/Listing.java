package dev.starling.transfer;

import dev.starling.encoding.ProtoReader;
import dev.starling.encoding.ProtoWriter;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/**
 * What is given: one file, or a folder with all that is in it. The contents of all files, one behind the other, are one row of bytes, which travels in pieces.
 *
 * @param name of the file or folder, without a path
 * @param folder whether it is one; otherwise there is one entry, of that name
 * @param entries folders before what is in them
 */
public record Listing(String name, boolean folder, List<Entry> entries) {
    private static final int PIECE_BYTES_MIN = 1 << 20;
    private static final int PIECES_MAX = 1 << 16;
    private static final int PIECE_BYTES_MAX = 1 << 29;
    private static final long BYTES_MAX = (long) PIECES_MAX * PIECE_BYTES_MAX;
    private static final int ENTRIES_MAX = 1_000_000;
    private static final int PATH_BYTES_MAX = 4096;

    /**
     * A file or a folder.
     *
     * @param path below the folder that is given, with {@code /} between names
     * @param bytes 0 for a folder
     * @param mode the nine bits of who may do what with it; 0 where that is not known
     * @param modifiedMs since 1970
     */
    public record Entry(String path, boolean folder, long bytes, int mode, long modifiedMs) {}

    /** Keeps a copy. */
    public Listing {
        entries = new Summed(entries);
    }

    /** The sum is asked for with every piece. */
    private static final class Summed extends AbstractList<Entry> implements RandomAccess {
        private final List<Entry> all;
        private final long bytes;

        Summed(List<Entry> entries) {
            all = List.copyOf(entries);
            bytes = all.stream().mapToLong(Entry::bytes).sum();
        }

        @Override
        public Entry get(int index) {
            return all.get(index);
        }

        @Override
        public int size() {
            return all.size();
        }
    }

    /** A single file. */
    public static Listing file(String name, long bytes, int mode, long modifiedMs) {
        return new Listing(name, false, List.of(new Entry(name, false, bytes, mode, modifiedMs)));
    }

    /** Of all files. */
    public long bytes() {
        return ((Summed) entries).bytes;
    }

    /** How many there are. */
    public long files() {
        return entries.stream().filter(entry -> !entry.folder()).count();
    }

    /** The length of each piece but the last; longer ones for what is very large. */
    public int pieceBytes() {
        long bytes = bytes();
        long piece = PIECE_BYTES_MIN;
        while (bytes / piece >= PIECES_MAX && piece < PIECE_BYTES_MAX) {
            piece *= 2;
        }
        return (int) piece;
    }

    /** How many pieces there are. */
    public int pieces() {
        return (int) ((bytes() + pieceBytes() - 1) / pieceBytes());
    }

    /** The length of one piece. */
    int bytesOf(int piece) {
        return (int) Math.min(pieceBytes(), bytes() - (long) piece * pieceBytes());
    }

    // ---- on the wire

    byte[] encode() {
        return encode(0);
    }

    byte[] encode(int folderMode) {
        ProtoWriter all = new ProtoWriter().text(1, name).bool(2, folder);
        if (folderMode != 0) {
            all.number(4, folderMode);
        }
        for (Entry entry : entries) {
            all.message(
                    3,
                    new ProtoWriter()
                            .text(1, entry.path)
                            .bool(2, entry.folder)
                            .number(3, entry.bytes)
                            .number(4, entry.mode)
                            .number(5, Math.max(0, entry.modifiedMs)));
        }
        return all.toArray();
    }

    /** @throws IllegalArgumentException for what no honest peer sends */
    static Listing decode(byte[] message) {
        String name = "";
        boolean folder = false;
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        ProtoReader reader = ProtoReader.of(message);
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> name = reader.text(PATH_BYTES_MAX);
                case 2 -> folder = reader.bool();
                case 3 -> {
                    Entry entry = entry(reader.message());
                    if (entry.bytes > BYTES_MAX - bytes) {
                        throw new IllegalArgumentException("more than " + (BYTES_MAX >> 40) + " TiB");
                    }
                    bytes += entry.bytes;
                    entries.add(entry);
                    if (entries.size() > ENTRIES_MAX) {
                        throw new IllegalArgumentException("more than " + ENTRIES_MAX + " files");
                    }
                }
                default -> reader.skip();
            }
        }
        Listing listing = new Listing(name, folder, entries);
        if (!folder && (entries.size() != 1 || entries.getFirst().folder)) {
            throw new IllegalArgumentException("neither a file nor a folder");
        }
        return listing;
    }

    /** Returns the mode of the top folder in an encoded listing, or 0 if the sender did not include it. */
    static int folderMode(byte[] message) {
        ProtoReader reader = ProtoReader.of(message);
        while (reader.next()) {
            if (reader.field() == 4) {
                return (int) reader.number() & 0777;
            }
            reader.skip();
        }
        return 0;
    }

    private static Entry entry(ProtoReader reader) {
        String path = "";
        boolean folder = false;
        long bytes = 0;
        int mode = 0;
        long modifiedMs = 0;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> path = reader.text(PATH_BYTES_MAX);
                case 2 -> folder = reader.bool();
                case 3 -> bytes = reader.number();
                case 4 -> mode = (int) reader.number() & 0777;
                case 5 -> modifiedMs = reader.number();
                default -> reader.skip();
            }
        }
        if (bytes < 0 || (folder && bytes > 0) || path.isEmpty()) {
            throw new IllegalArgumentException("a file without a name or with " + bytes + " bytes");
        }
        return new Entry(path, folder, bytes, mode, modifiedMs);
    }
}
