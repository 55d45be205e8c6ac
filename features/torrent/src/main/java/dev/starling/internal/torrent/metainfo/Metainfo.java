package dev.starling.internal.torrent.metainfo;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * The content of a torrent file (BEP 3, 12, 19, 27, 47, 52): its files and piece hashes. Pieces cover the concatenation
 * of all files.
 *
 * <p>The name and the paths are those of the torrent, as web seeds need them, without empty elements, {@code .} and
 * {@code ..}. They may still occur twice or be invalid on a file system; {@code dev.starling.transfer.DownloadFolder}
 * maps them to local names.
 *
 * @param name the name of the single file or of the top folder; it may contain {@code /}
 * @param folder whether this is a multi-file torrent
 * @param pieceBytes the length of each piece except the last
 * @param hashes 20 bytes per piece, or 32 in a v2-only torrent; empty if the piece layers are missing
 * @param files the files in order
 * @param row the offsets of the files
 * @param secret whether the torrent is private (BEP 27), so that only its trackers may supply peers
 * @param infoHash the info-hash
 * @param info the encoded info dictionary
 * @param trackers the tracker tiers, in order of preference
 * @param webSeeds the URLs of the web seeds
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
    /** The length of an info-hash and of a version 1 piece hash. */
    public static final int HASH_BYTES = 20;

    private static final int VALUES_MAX = 3_000_000;
    private static final int PIECE_BYTES_MAX = 1 << 29;
    private static final int FILES_MAX = 1_000_000;
    private static final int TIERS_MAX = 2_000;
    private static final int TRACKERS_MAX = 200;
    private static final Bencoded NOTHING = Bencoded.read(new byte[] {'d', 'e'}, 1);
    private static final long BYTES_MAX = 1L << 60;

    /**
     * A file of the torrent.
     *
     * @param path the path within the top folder, separated by {@code /}; the torrent's name in a single-file torrent
     * @param padding whether it is a padding file, which aligns the next file to a piece and is not stored
     */
    public record File(String path, long bytes, boolean padding) {}

    /**
     * The attributes of a file besides its path and length.
     *
     * @param originalPath the path as it was written, if {@link File#path} differs from it
     * @param folder whether the entry stands for an empty folder, which some programs write as a path with an empty
     *     last element
     * @param executable the attribute {@code x} of BEP 47
     * @param link the unchecked target, if the entry is a symbolic link (BEP 47)
     */
    public record Attributes(
            Optional<String> originalPath, boolean folder, boolean executable, Optional<String> link) {}

    /** Copies the lists. */
    public Metainfo {
        files = List.copyOf(files);
        trackers = trackers.stream().map(List::copyOf).toList();
        webSeeds = List.copyOf(webSeeds);
    }

    /**
     * Parses a torrent file. Trailing bytes are ignored.
     *
     * @throws IllegalArgumentException with a human-readable reason, if it is invalid or exceeds a limit
     */
    public static Metainfo read(byte[] file) {
        Bencoded all;
        try {
            all = Bencoded.first(file, VALUES_MAX);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("this is not a torrent file: " + whyUndecodable(file, e), e);
        }
        Bencoded info = all.get("info")
                .filter(Bencoded::isTable)
                .orElseThrow(() ->
                        new IllegalArgumentException("this is not a torrent file: it has no \"info\" dictionary"));
        List<List<String>> trackers = new ArrayList<>();
        for (Bencoded tier : all.items("announce-list")) {
            List<String> some = texts(tier);
            if (!some.isEmpty()) {
                trackers.add(some);
            }
            if (trackers.size() > TIERS_MAX) {
                throw new IllegalArgumentException("the torrent lists "
                        + all.items("announce-list").size() + " trackers in separate tiers; the limit is " + TIERS_MAX);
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

    private static String whyUndecodable(byte[] file, IllegalArgumentException error) {
        if (file.length == 0) {
            return "it is empty";
        }
        return switch (file[0]) {
            case 'd' -> "it is damaged, incomplete or in another format (" + error.getMessage() + ")";
            case '<' -> "it looks like a web page";
            default -> "it does not begin with a bencoded dictionary";
        };
    }

    private static List<String> texts(Bencoded list) {
        return list.items().stream()
                .flatMap(one -> one.text().stream())
                .map(String::strip)
                .filter(one -> !one.isEmpty())
                .limit(TRACKERS_MAX)
                .toList();
    }

    /** Parses an info dictionary that peers have sent. The caller has verified its hash. */
    public static Metainfo ofInfo(Bytes info, List<List<String>> trackers) {
        return of(
                Bencoded.read(info.backingArray(), VALUES_MAX),
                NOTHING,
                StandardCharsets.ISO_8859_1,
                trackers,
                List.of());
    }

    private static Metainfo of(
            Bencoded info, Bencoded layers, Charset encoding, List<List<String>> trackers, List<String> webSeeds) {
        String originalName = TorrentPaths.name(info, encoding);
        String name = TorrentPaths.confined(originalName);
        long pieceBytes = info.number("piece length", 0);
        if (pieceBytes < 1 || pieceBytes > PIECE_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "the torrent's piece length must be from 1 to " + PIECE_BYTES_MAX + " bytes, not " + pieceBytes);
        }
        Bytes hashes = info.bytes("pieces");
        boolean v2Only = isV2Only(info);
        boolean folder =
                v2Only ? !isSingle(info, originalName) : info.get("files").isPresent();
        List<File> files;
        if (v2Only) {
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
                info.number("private", 0) != 0,
                Bytes.wrap(
                                v2Only
                                        ? Hashes.sha256(info.raw().backingArray())
                                        : Hashes.sha1(info.raw().backingArray()))
                        .slice(0, HASH_BYTES),
                info.raw(),
                trackers,
                webSeeds);
        long pieces = Math.ceilDiv(read.row.bytes(), pieceBytes);
        if (!v2Only && hashes.length() != pieces * HASH_BYTES) {
            throw new IllegalArgumentException("the torrent has " + hashes.length() + " bytes of piece hashes, but its "
                    + pieces + " pieces need " + pieces * HASH_BYTES);
        }
        return read;
    }

    private static boolean isV2Only(Bencoded info) {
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
            throw new IllegalArgumentException(
                    "a file of the torrent has no length; get an intact copy of the torrent file");
        }
        return length;
    }

    private static List<File> listed(Bencoded info, Charset encoding) {
        List<Bencoded> given = info.items("files");
        if (given.isEmpty() || given.size() > FILES_MAX) {
            throw new IllegalArgumentException("a torrent must have 1 to " + FILES_MAX + " files, not " + given.size());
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
                throw new IllegalArgumentException("the torrent's files add up to more than 2^60 bytes");
            }
            sum += file.bytes();
        }
        if (sum == 0) {
            throw new IllegalArgumentException("all of the torrent's files are empty, so there is nothing to transfer");
        }
    }

    /** Returns the name as it was written, if {@link #name} differs from it. */
    public Optional<String> originalName() {
        String written = TorrentPaths.name(Bencoded.read(info.backingArray(), VALUES_MAX), StandardCharsets.ISO_8859_1);
        DecodedNames names = new DecodedNames();
        names.learn(written, name);
        return TorrentPaths.ifRepaired(names.decode(written));
    }

    /** Returns the attributes of each file that is not padding, in order. Each call parses {@link #info} again. */
    public List<Attributes> attributes() {
        Bencoded table = Bencoded.read(info.backingArray(), VALUES_MAX);
        if (isV2Only(table)) {
            return FileTree.read(table).attributes();
        }
        if (!folder) {
            return List.of(TorrentPaths.attributes(table, name));
        }
        List<Bencoded> listed = table.items("files");
        List<String> written = listed.stream()
                .map(file -> TorrentPaths.path(file, StandardCharsets.ISO_8859_1))
                .toList();
        DecodedNames names = new DecodedNames();
        for (int i = 0; i < Math.min(written.size(), files.size()); i++) {
            names.learn(written.get(i), files.get(i).path());
        }
        return IntStream.range(0, listed.size())
                .filter(i -> !TorrentPaths.has(listed.get(i), 'p'))
                .mapToObj(i -> names.decode(TorrentPaths.attributes(listed.get(i), written.get(i))))
                .toList();
    }

    /** Tests for a v2-only torrent, in which a piece ends with its file and padding is never sent. */
    private boolean isV2() {
        return hashes.length() != (long) HASH_BYTES * pieces();
    }

    /** Returns the number of bytes that peers transfer. */
    public long bytes() {
        return isV2() ? row.contentBytes() : row.bytes();
    }

    public int pieces() {
        return (int) Math.ceilDiv(row.bytes(), pieceBytes);
    }

    /** Returns the length of a piece. */
    public int bytesOf(int piece) {
        long begin = (long) piece * pieceBytes;
        return (int) Math.min(pieceBytes, (isV2() ? row.endAt(begin) : row.bytes()) - begin);
    }

    /** Returns the length of the last piece, including padding. */
    public int lastBytes() {
        return (int) (row.bytes() - (pieces() - 1L) * pieceBytes);
    }

    /** Returns the lengths of the pieces that are shorter than {@link #pieceBytes}, by index. */
    public Map<Integer, Integer> shorter() {
        Map<Integer, Integer> shorter = new HashMap<>();
        boolean each = isV2();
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

    /** Returns a new hasher for a piece, whose result {@link #isPiece} verifies. */
    public PieceHash hashOf(int piece) {
        return isV2() ? PieceHash.v2(row.lengthAt((long) piece * pieceBytes), pieceBytes) : PieceHash.v1();
    }

    /** Tests whether the piece hashes are known, which a download requires. */
    public boolean canBeFetched() {
        return !hashes.isEmpty();
    }

    /** Tests whether a hash is the expected one for a piece. */
    public boolean isPiece(int piece, byte[] hash) {
        return hashes.length() >= (piece + 1) * hash.length
                && Bytes.wrap(hash).equals(hashes.slice(piece * hash.length, (piece + 1) * hash.length));
    }

    /** Returns the magnet link of this torrent. */
    public Magnet magnet() {
        return new Magnet(
                infoHash, name, trackers.stream().flatMap(List::stream).toList(), List.of());
    }

    /** Encodes the torrent file. */
    public byte[] encode() {
        Map<String, byte[]> all = new TreeMap<>();
        all.put("info", info.backingArray());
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
