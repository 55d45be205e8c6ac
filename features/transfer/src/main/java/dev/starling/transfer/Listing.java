package dev.starling.transfer;

import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.RandomAccess;

/**
 * The manifest of a transfer: one file, or a folder with its contents. The data of all files is concatenated and
 * transferred in pieces. Instances are immutable.
 *
 * @param name the name of the file or folder, without a path
 * @param folder whether it is a folder; otherwise there is one entry, with that name
 * @param entries the files and folders, with each folder before its contents
 */
public record Listing(String name, boolean folder, List<Entry> entries) {
    private static final int PIECE_BYTES_MIN = 1 << 20;
    private static final int PIECES_MAX = 1 << 16;
    private static final int PIECE_BYTES_MAX = 1 << 29;
    private static final long BYTES_MAX = (long) PIECES_MAX * PIECE_BYTES_MAX;
    static final int ENTRIES_MAX = 1_000_000;
    private static final int PATH_BYTES_MAX = 4096;

    /**
     * A file, a folder or a symbolic link.
     *
     * @param path the path below the transferred folder, with {@code /} as separator
     * @param folder whether the entry is a folder
     * @param bytes the size, or 0 for a folder
     * @param mode the nine POSIX permission bits, or 0 if they are unknown
     * @param modifiedMs the modification time in milliseconds since 1970; it is unknown if it and the mode are 0
     * @param link for a symbolic link, the path of the entry that it points to, or {@code .} for the transferred folder; otherwise empty
     */
    public record Entry(String path, boolean folder, long bytes, int mode, long modifiedMs, String link) {
        /** Creates the entry of a file or a folder. */
        public Entry(String path, boolean folder, long bytes, int mode, long modifiedMs) {
            this(path, folder, bytes, mode, modifiedMs, "");
        }

        /** Returns whether the entry is a symbolic link. */
        public boolean isLink() {
            return !link.isEmpty();
        }

        /** Returns whether the entry is a regular file. */
        public boolean isFile() {
            return !folder && !isLink();
        }
    }

    /** Creates a listing with a copy of the entries. */
    public Listing {
        entries = new Summed(entries);
    }

    /** An immutable list that caches the total size, which is needed for every piece. */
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

    /** Returns the listing of a single file. The parameters are as in {@link Entry}. */
    public static Listing file(String name, long bytes, int mode, long modifiedMs) {
        return new Listing(name, false, List.of(new Entry(name, false, bytes, mode, modifiedMs)));
    }

    /** Returns the total size of all files in bytes. */
    public long bytes() {
        return ((Summed) entries).bytes;
    }

    /** Returns the number of files, without folders and links. */
    public long files() {
        return entries.stream().filter(Entry::isFile).count();
    }

    /** Returns the size in bytes of every piece but the last. It is 1 MiB, or more for very large transfers. */
    public int pieceBytes() {
        long bytes = bytes();
        long piece = PIECE_BYTES_MIN;
        while (bytes / piece >= PIECES_MAX && piece < PIECE_BYTES_MAX) {
            piece *= 2;
        }
        return (int) piece;
    }

    /** Returns the number of pieces. */
    public int pieces() {
        return (int) ((bytes() + pieceBytes() - 1) / pieceBytes());
    }

    /** Returns the size of one piece in bytes. */
    int bytesOf(int piece) {
        return (int) Math.min(pieceBytes(), bytes() - (long) piece * pieceBytes());
    }

    // ---- encoding

    byte[] encode() {
        return encode(0);
    }

    byte[] encode(int folderMode) {
        ProtoWriter all = new ProtoWriter().text(1, name).bool(2, folder);
        if (folderMode != 0) {
            all.varint(4, folderMode);
        }
        for (Entry entry : entries) {
            ProtoWriter fields = new ProtoWriter()
                    .text(1, entry.path)
                    .bool(2, entry.folder)
                    .varint(3, entry.bytes)
                    .varint(4, entry.mode)
                    .varint(5, Math.max(0, entry.modifiedMs));
            if (entry.modifiedMs < 0) {
                fields.varint(6, -entry.modifiedMs);
            }
            if (entry.isLink()) {
                fields.text(7, entry.link);
            }
            all.message(3, fields);
        }
        return all.toArray();
    }

    /**
     * Decodes a listing.
     *
     * @throws IllegalArgumentException if it is invalid or exceeds a limit
     */
    static Listing decode(ByteBuffer message) {
        String name = "";
        boolean folder = false;
        List<Entry> entries = new ArrayList<>();
        long bytes = 0;
        ProtoReader reader = ProtoReader.wrap(message);
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> name = reader.text(PATH_BYTES_MAX);
                case 2 -> folder = reader.bool();
                case 3 -> {
                    Entry entry = entry(reader.message());
                    if (entry.bytes > BYTES_MAX - bytes) {
                        throw new IllegalArgumentException(
                                "its files add up to more than " + (BYTES_MAX >> 40) + " TiB");
                    }
                    bytes += entry.bytes;
                    entries.add(entry);
                    if (entries.size() > ENTRIES_MAX) {
                        throw new IllegalArgumentException("it has more than " + ENTRIES_MAX + " files");
                    }
                }
                default -> reader.skip();
            }
        }
        Listing listing = new Listing(name, folder, entries);
        if (!folder && (entries.size() != 1 || !entries.getFirst().isFile())) {
            throw new IllegalArgumentException("it describes neither a file nor a folder");
        }
        return listing;
    }

    /** Returns the mode of the top folder in an encoded listing, or 0 if the sender did not include it. */
    static int folderMode(ByteBuffer message) {
        ProtoReader reader = ProtoReader.wrap(message);
        while (reader.next()) {
            if (reader.field() == 4) {
                return (int) reader.varint() & 0777;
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
        String link = "";
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> path = reader.text(PATH_BYTES_MAX);
                case 2 -> folder = reader.bool();
                case 3 -> bytes = reader.varint();
                case 4 -> mode = (int) reader.varint() & 0777;
                case 5 -> modifiedMs = reader.varint();
                case 6 -> modifiedMs = -reader.varint();
                case 7 -> link = reader.text(PATH_BYTES_MAX);
                default -> reader.skip();
            }
        }
        if (bytes < 0 || (folder && bytes > 0) || path.isEmpty()) {
            throw new IllegalArgumentException(
                    "it has a file without a name, or with the invalid size of " + bytes + " bytes");
        }
        if (!link.isEmpty() && (folder || bytes > 0)) {
            throw new IllegalArgumentException("it has a link with contents of its own");
        }
        return new Entry(path, folder, bytes, mode, modifiedMs, link);
    }
}
