package dev.starling.internal.torrent.disk;

import dev.starling.internal.torrent.metainfo.Metainfo;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/** The parts of messages that describe the files of a torrent. */
public final class FileMessages {
    /** A remedy that ends a message, so that the command line can add its option. */
    public static final String OTHER_PATH = "choose another path";

    public static final String ELSEWHERE = "; existing files are not overwritten: " + OTHER_PATH;

    private static final int NAMED_FILES_MAX = 3;

    private FileMessages() {}

    /** Names the first few files, and counts the others. */
    public static String firstFiles(List<String> paths) {
        int more = paths.size() - NAMED_FILES_MAX;
        return paths.stream()
                        .limit(NAMED_FILES_MAX)
                        .map(path -> "\"" + path + "\"")
                        .collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + (more == 1 ? " more file" : " more files") : "");
    }

    /** Says how many pieces are not valid and, for a folder, which files have bytes in them. */
    public static String mismatch(Metainfo torrent, BitSet valid) {
        int invalid = torrent.pieces() - valid.cardinality();
        String count = invalid + " of " + torrent.pieces() + (torrent.pieces() == 1 ? " piece" : " pieces")
                + (invalid == 1 ? " does" : " do") + " not match the torrent";
        if (!torrent.folder()) {
            return count;
        }
        PieceMap map = new PieceMap(torrent);
        BitSet affected = new BitSet();
        for (int piece = valid.nextClearBit(0); piece < torrent.pieces(); piece = valid.nextClearBit(piece + 1)) {
            map.ofPiece(piece).forEach(span -> affected.set(span.entry()));
        }
        List<Metainfo.File> files =
                torrent.files().stream().filter(file -> !file.padding()).toList();
        List<String> paths =
                affected.stream().mapToObj(entry -> files.get(entry).path()).toList();
        return paths.isEmpty() ? count : count + " (in " + firstFiles(paths) + ")";
    }
}
