package dev.starling.bittorrent;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * What a torrent file says (BEP 3, 12, 19, 27, 47, 52): which files there are, and how their pieces are told from wrong ones. The contents of all files, one behind
 * the other, are one row of bytes.
 *
 * <p>The name and the paths are those of the torrent, as web seeds need them, less empty elements, {@code .} and {@code ..}. They may still
 * occur twice or be invalid on a file system; {@code dev.starling.net.files.DownloadFolder} maps them to local names.
 *
 * @param name of the file, or of the folder that all files are in; may contain {@code /}
 * @param folder whether there is one
 * @param pieceBytes the length of each piece but the last
 * @param hashes 20 bytes for each piece, or 32 in a torrent of version 2 alone; none where only peers know them
 * @param files in their order
 * @param row where they lie
 * @param secret whether peers are to be learned from its trackers only
 * @param infoHash what the swarm is known by
 * @param info the part that the hash is of, as it was written
 * @param trackers those of the first list are asked before those of the next
 * @param webSeeds addresses that have the files, too
 */
public record Metainfo(
        String name,
        boolean folder,
        int pieceBytes,
        Bytes hashes,
        List<File> files,
        FileRow row,
        boolean secret,
        Bytes infoHash,
        Bytes info,
        List<List<String>> trackers,
        List<String> webSeeds) {
    /** The length of an info-hash and of a piece's. */
    public static final int HASH_BYTES = 20;

    private static final int VALUES_MAX = 3_000_000;
    private static final int PIECE_BYTES_MAX = 1 << 29;
    private static final int FILES_MAX = 1_000_000;
    private static final int TIERS_MAX = 2_000;
    private static final int TRACKERS_MAX = 200;
    private static final Bencoded NOTHING = Bencoded.read(new byte[] {'d', 'e'}, 1);
    private static final long BYTES_MAX = 1L << 60;

    /**
     * One of the files.
     *
     * @param path below the folder, with {@code /} between names; the torrent's name where there is no folder
     * @param padding zeros that only keep the next file at the beginning of a piece: no file
     */
    public record File(String path, long bytes, boolean padding) {}

    /**
     * What a torrent says about a file besides its path and length.
     *
     * @param originalPath the path as it was written, if {@link File#path} differs from it
     * @param folder whether the entry stands for an empty folder, which some programs write as a path with an empty last element
     * @param executable the attribute {@code x} of BEP 47
     * @param link the unchecked target, if the entry is a symbolic link (BEP 47)
     */
    public record Attributes(
            Optional<String> originalPath, boolean folder, boolean executable, Optional<String> link) {}

    /** Keeps copies. */
    public Metainfo {
        files = List.copyOf(files);
        trackers = trackers.stream().map(List::copyOf).toList();
        webSeeds = List.copyOf(webSeeds);
    }

    /**
     * Reads a torrent file. Bytes after its end are ignored.
     *
     * @throws IllegalArgumentException for what is none, or a hostile one, with the reason for people
     */
    public static Metainfo read(byte[] file) {
        Bencoded all;
        try {
            all = Bencoded.first(file, VALUES_MAX);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("this is no torrent file: " + e.getMessage(), e);
        }
        Bencoded info = all.get("info")
                .filter(Bencoded::isTable)
                .orElseThrow(() -> new IllegalArgumentException("this is no torrent file: it has no \"info\""));
        List<List<String>> trackers = new ArrayList<>();
        for (Bencoded tier : all.items("announce-list")) {
            List<String> some = texts(tier);
            if (!some.isEmpty()) {
                trackers.add(some);
            }
            if (trackers.size() > TIERS_MAX) {
                throw new IllegalArgumentException("the torrent wants "
                        + all.items("announce-list").size() + " trackers to be asked at once; at most " + TIERS_MAX
                        + " are");
            }
        }
        if (trackers.isEmpty() && !all.text("announce", "").isBlank()) {
            trackers.add(List.of(all.text("announce", "").strip()));
        }
        List<String> webSeeds = all.get("url-list")
                .map(urls -> urls.text().map(List::of).orElseGet(() -> texts(urls)))
                .orElse(List.of());
        return of(info, all.get("piece layers").orElse(NOTHING), TorrentPaths.encoding(all), trackers, webSeeds);
    }

    private static List<String> texts(Bencoded list) {
        return list.items().stream()
                .flatMap(one -> one.text().stream())
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .limit(TRACKERS_MAX)
                .toList();
    }

    /** Reads the part that peers give to each other; the caller has compared its hash. */
    public static Metainfo ofInfo(Bytes info, List<List<String>> trackers) {
        return of(Bencoded.read(info.shared(), VALUES_MAX), NOTHING, StandardCharsets.ISO_8859_1, trackers, List.of());
    }

    private static Metainfo of(
            Bencoded info, Bencoded layers, Charset encoding, List<List<String>> trackers, List<String> webSeeds) {
        String originalName = TorrentPaths.name(info, encoding);
        String name = TorrentPaths.confined(originalName);
        long pieceBytes = info.number("piece length", 0);
        if (pieceBytes < 1 || pieceBytes > PIECE_BYTES_MAX) {
            throw new IllegalArgumentException("pieces of " + pieceBytes + " bytes; they have 1 to " + PIECE_BYTES_MAX);
        }
        Bytes hashes = info.bytes("pieces");
        boolean onlySecond = isOnlySecond(info);
        boolean folder =
                onlySecond ? !isSingle(info, originalName) : info.get("files").isPresent();
        List<File> files;
        if (onlySecond) {
            FileTree tree = FileTree.read(info);
            files = tree.files(name, folder);
            hashes = tree.hashes(layers);
        } else {
            files = folder ? listed(info, encoding) : List.of(new File(name, length(info), false));
        }
        checkLengths(files);
        Metainfo read = new Metainfo(
                name,
                folder,
                (int) pieceBytes,
                hashes,
                files,
                FileRow.of(files),
                info.number("private", 0) == 1,
                Bytes.wrap(
                                onlySecond
                                        ? Hashes.sha256(info.raw().shared())
                                        : Hashes.sha1(info.raw().shared()))
                        .slice(0, HASH_BYTES),
                info.raw(),
                trackers,
                webSeeds);
        long pieces = Math.ceilDiv(read.row.bytes(), pieceBytes);
        if (!onlySecond && hashes.length() != pieces * HASH_BYTES) {
            throw new IllegalArgumentException("the torrent has hashes for " + hashes.length() / (double) HASH_BYTES
                    + " pieces, and " + pieces + " pieces");
        }
        return read;
    }

    private static boolean isOnlySecond(Bencoded info) {
        return info.bytes("pieces").isEmpty() && info.number("meta version", 1) == 2;
    }

    private static boolean isSingle(Bencoded info, String name) {
        Map<String, Bencoded> tree = info.get("file tree")
                .filter(root -> root.keys() == 1)
                .map(Bencoded::table)
                .orElse(Map.of());
        return tree.size() == 1
                && tree.values().iterator().next().get("").isPresent()
                && FileTree.text(tree.keySet().iterator().next()).equals(name);
    }

    private static long length(Bencoded file) {
        long length = TorrentPaths.length(file);
        if (length < 0) {
            throw new IllegalArgumentException("a file of the torrent has no length");
        }
        return length;
    }

    private static List<File> listed(Bencoded info, Charset encoding) {
        List<Bencoded> given = info.items("files");
        if (given.isEmpty() || given.size() > FILES_MAX) {
            throw new IllegalArgumentException("a torrent has 1 to " + FILES_MAX + " files, not " + given.size());
        }
        List<File> files = new ArrayList<>(given.size());
        for (Bencoded file : given) {
            String path = TorrentPaths.confined(TorrentPaths.path(file, encoding));
            files.add(new File(path, length(file), TorrentPaths.has(file, 'p')));
        }
        return files;
    }

    private static void checkLengths(List<File> files) {
        long sum = 0;
        for (File file : files) {
            if (file.bytes() > BYTES_MAX - sum) {
                throw new IllegalArgumentException("the torrent's files are longer than any disk");
            }
            sum += file.bytes();
        }
        if (sum == 0) {
            throw new IllegalArgumentException("there is nothing in the torrent's files");
        }
    }

    /** Returns the name as it was written, if {@link #name} differs from it. */
    public Optional<String> originalName() {
        return TorrentPaths.ifRepaired(
                TorrentPaths.name(Bencoded.read(info.shared(), VALUES_MAX), StandardCharsets.ISO_8859_1));
    }

    /** Returns the attributes of each file that is not padding, in order. Each call parses {@link #info} again. */
    public List<Attributes> attributes() {
        Bencoded table = Bencoded.read(info.shared(), VALUES_MAX);
        if (isOnlySecond(table)) {
            return FileTree.read(table).attributes();
        }
        if (!folder) {
            return List.of(TorrentPaths.attributes(table, name));
        }
        return table.items("files").stream()
                .filter(file -> !TorrentPaths.has(file, 'p'))
                .map(file -> TorrentPaths.attributes(file, TorrentPaths.path(file, StandardCharsets.ISO_8859_1)))
                .toList();
    }

    /** Whether its pieces are known by version 2 alone, where each ends with its file and padding is never sent. */
    private boolean isSecond() {
        return hashes.length() != (long) HASH_BYTES * pieces();
    }

    /** Of all that peers give. */
    public long bytes() {
        return isSecond() ? row.contentBytes() : row.bytes();
    }

    public int pieces() {
        return (int) Math.ceilDiv(row.bytes(), pieceBytes);
    }

    /** The length of one piece. */
    public int bytesOf(int piece) {
        long begin = (long) piece * pieceBytes;
        return (int) Math.min(pieceBytes, (isSecond() ? row.endAt(begin) : row.bytes()) - begin);
    }

    /** The length of the last piece with padding. */
    public int lastBytes() {
        return (int) (row.bytes() - (pieces() - 1L) * pieceBytes);
    }

    /** The lengths of pieces that are shorter than others. */
    public Map<Integer, Integer> shorter() {
        Map<Integer, Integer> shorter = new HashMap<>();
        boolean each = isSecond();
        long at = 0;
        for (File file : files) {
            at += file.bytes();
            if (each && !file.padding()) {
                shorten(shorter, at);
            }
        }
        shorten(shorter, at);
        return shorter;
    }

    private void shorten(Map<Integer, Integer> shorter, long end) {
        if (end % pieceBytes != 0) {
            shorter.putIfAbsent((int) (end / pieceBytes), (int) (end % pieceBytes));
        }
    }

    /** What a piece's bytes are given to, to see whether it {@link #isPiece}. */
    public PieceHash hashOf(int piece) {
        return isSecond() ? PieceHash.second(row.lengthAt((long) piece * pieceBytes), pieceBytes) : PieceHash.first();
    }

    /** Whether its pieces can be told from wrong ones by this program. */
    public boolean canBeFetched() {
        return !hashes.isEmpty();
    }

    /** Whether a piece has the right hash. */
    public boolean isPiece(int piece, byte[] hash) {
        return hashes.length() >= (piece + 1) * hash.length
                && Bytes.wrap(hash).equals(hashes.slice(piece * hash.length, (piece + 1) * hash.length));
    }

    /** The address by which others join without the file. */
    public Magnet magnet() {
        return new Magnet(
                infoHash, name, trackers.stream().flatMap(List::stream).toList(), List.of());
    }

    /** A torrent file. */
    public byte[] encode() {
        Map<String, byte[]> all = new TreeMap<>();
        all.put("info", info.shared());
        if (!trackers.isEmpty()) {
            all.put("announce", Bencode.text(trackers.getFirst().getFirst()));
        }
        if (trackers.stream().mapToInt(List::size).sum() > 1) {
            all.put(
                    "announce-list",
                    Bencode.list(trackers.stream()
                            .map(tier -> Bencode.list(
                                    tier.stream().map(Bencode::text).toList()))
                            .toList()));
        }
        if (!webSeeds.isEmpty()) {
            all.put(
                    "url-list",
                    Bencode.list(webSeeds.stream().map(Bencode::text).toList()));
        }
        all.put("created by", Bencode.text("Starling"));
        return Bencode.table(all);
    }
}
