package dev.starling.internal.torrent.metainfo;

import dev.starling.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Parses the file tree of a version 2 torrent (BEP 52), in which each file starts at a piece boundary. */
final class FileTree {
    private static final int FILES_MAX = 1_000_000;
    private static final long BYTES_MAX = 1L << 60;
    // A folder's name and the hashes of equal files are encoded once, but take memory for each file.
    private static final int PIECES_MAX = 1 << 21;
    private static final int PATH_CHARS_MAX = 32 << 20;
    /** The limit on dictionary keys. A file has two: its name, and the empty key below it. */
    private static final int NAMES_MAX = 1_000_000;

    /** Piece layers that belong to no file are ignored, as libtorrent ignores them. The limit bounds their memory. */
    private static final int UNKNOWN_LAYERS_MAX = 1_000;

    private final long pieceBytes;
    private static final int HASH_BYTES = 32;
    private static final int PIECE_BYTES_MIN = 16 << 10;

    private final List<Metainfo.File> files = new ArrayList<>();
    private final List<Metainfo.Attributes> attributes = new ArrayList<>();
    /** The Merkle roots of the non-empty files. */
    private final List<Root> roots = new ArrayList<>();

    private long at;
    private long pathChars;
    private long names;

    /** A file's size and Merkle root. */
    private record Root(long bytes, Bytes hash) {}

    private FileTree(long pieceBytes) {
        this.pieceBytes = pieceBytes;
    }

    static FileTree read(Bencoded info) {
        long pieceBytes = info.number("piece length", 0);
        if (pieceBytes < PIECE_BYTES_MIN || Long.bitCount(pieceBytes) != 1) {
            throw new IllegalArgumentException(
                    "the piece length of a version 2 torrent must be a power of two of at least 16 KiB, not "
                            + pieceBytes);
        }
        FileTree tree = new FileTree(pieceBytes);
        Bencoded root = info.get("file tree")
                .filter(Bencoded::isTable)
                .orElseThrow(() -> new IllegalArgumentException(
                        "the torrent names no files; get an intact copy of the torrent file"));
        tree.walk(root, List.of());
        if (tree.files.isEmpty()) {
            throw new IllegalArgumentException("the torrent names no files; get an intact copy of the torrent file");
        }
        return tree;
    }

    List<Metainfo.Attributes> attributes() {
        return List.copyOf(attributes);
    }

    List<Metainfo.File> files(String name, boolean folder) {
        pad();
        return folder
                ? files
                : Stream.concat(
                                Stream.of(
                                        new Metainfo.File(name, files.getFirst().bytes(), false)),
                                files.stream().skip(1))
                        .toList();
    }

    /**
     * Returns the concatenated hashes of all pieces.
     *
     * @param layers the piece layers of the files that are longer than a piece, which are outside the info dictionary
     * @return no bytes if a layer is missing
     * @throws IllegalArgumentException if a layer does not match its root
     */
    Bytes hashes(Bencoded layers) {
        if (layers.keys() > roots.size() + UNKNOWN_LAYERS_MAX) {
            throw new IllegalArgumentException("the torrent has hashes for " + layers.keys() + " files, but "
                    + roots.size() + " files need them; get an intact copy of the torrent file");
        }
        Map<String, Bencoded> byRoot = layers.table();
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        Bytes nothing = PieceHash.padding((int) pieceBytes);
        for (Root root : roots) {
            if (root.bytes <= pieceBytes) {
                all.writeBytes(root.hash.backingArray());
                continue;
            }
            Bencoded given = byRoot.get(new String(root.hash.backingArray(), StandardCharsets.ISO_8859_1));
            Bytes layer = given == null ? Bytes.EMPTY : given.bytes().orElse(Bytes.EMPTY);
            if (layer.isEmpty()) {
                return Bytes.EMPTY;
            }
            List<Bytes> pieces = new ArrayList<>();
            for (int from = 0; from + HASH_BYTES <= layer.length(); from += HASH_BYTES) {
                pieces.add(layer.slice(from, from + HASH_BYTES));
            }
            if (layer.length() != HASH_BYTES * Math.ceilDiv(root.bytes, pieceBytes)
                    || !PieceHash.root(pieces, PieceHash.powerOfTwo(pieces.size()), nothing)
                            .equals(root.hash)) {
                throw new IllegalArgumentException("the torrent's piece hashes do not match its files:"
                        + " a piece layer of this version 2 torrent is damaged");
            }
            all.writeBytes(layer.backingArray());
        }
        return Bytes.wrap(all.toByteArray());
    }

    /** Decodes a dictionary key, which holds one character per byte, as UTF-8. */
    static String text(String key) {
        return new String(key.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    }

    private void walk(Bencoded folder, List<String> path) {
        names += folder.keys();
        if (names > NAMES_MAX) {
            throw new IllegalArgumentException("the torrent's tree of files has more than " + NAMES_MAX + " names");
        }
        for (Map.Entry<String, Bencoded> entry : folder.table().entrySet()) {
            if (entry.getKey().isEmpty()) {
                add(path, entry.getValue());
            } else {
                List<String> below = new ArrayList<>(path);
                below.add(text(entry.getKey()));
                walk(entry.getValue(), below);
            }
        }
    }

    private void add(List<String> path, Bencoded file) {
        long length = TorrentPaths.length(file);
        if (length < 0 || length > BYTES_MAX - at || files.size() > FILES_MAX) {
            throw new IllegalArgumentException(
                    "a file in the torrent has no length, or the torrent has too many files; get an intact"
                            + " copy of the torrent file");
        }
        pad();
        String original = TorrentPaths.joined(path);
        files.add(new Metainfo.File(TorrentPaths.confined(original), length, false));
        attributes.add(TorrentPaths.attributes(file, original));
        pathChars += original.length();
        if (pathChars > PATH_CHARS_MAX) {
            throw new IllegalArgumentException(
                    "the torrent's paths have more than " + PATH_CHARS_MAX + " characters in total");
        }
        if (Math.ceilDiv(at + length, pieceBytes) > PIECES_MAX) {
            throw new IllegalArgumentException("the torrent has more than " + PIECES_MAX + " pieces");
        }
        if (length > 0) {
            Bytes root = file.bytes("pieces root");
            if (root.length() != HASH_BYTES) {
                throw new IllegalArgumentException(
                        "a file of the torrent has no hash; get an intact copy of the torrent file");
            }
            roots.add(new Root(length, root));
        }
        at += length;
    }

    /** Adds padding up to the next piece boundary. The last file is padded too. */
    private void pad() {
        long gap = Math.ceilDiv(at, pieceBytes) * pieceBytes - at;
        if (gap > 0) {
            files.add(new Metainfo.File(".pad/" + gap, gap, true));
            at += gap;
        }
    }
}
