package dev.starling.cli.torrent;

import dev.starling.bittorrent.Metainfo;
import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.TerminalText;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Progress;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/** Formats a torrent's description and progress. */
final class TorrentFormatter {
    private static final int NAMED_FILES_MAX = 3;

    private TorrentFormatter() {}

    static String text(Metainfo torrent) {
        Listing listing = TorrentListing.of(torrent).listing();
        return TerminalText.inline(torrent.name())
                + (torrent.folder() ? "/: " + listing.files() + (listing.files() == 1 ? " file, " : " files, ") : ": ")
                + ByteSize.text((double) listing.bytes());
    }

    static JsonLine json(String event, Metainfo torrent) {
        Listing listing = TorrentListing.of(torrent).listing();
        return JsonLine.event(event)
                .with("name", torrent.name())
                .with("bytes", listing.bytes())
                .with("files", listing.files())
                .with("pieces", torrent.pieces())
                .with("infoHash", torrent.infoHash().hex());
    }

    static Progress progress(Torrent torrent, long skippedBytes) {
        Torrent.Progress now = torrent.progress();
        long total = torrent.metainfo().map(Metainfo::bytes).orElse(0L) - skippedBytes;
        int peers = now.state().peers();
        String peersText = peers == 0
                ? "looking for peers"
                : peers + (peers == 1 ? " peer" : " peers") + ", " + now.state().seeds() + " seeding";
        return new Progress(total, now.haveBytes(), 0, peersText, 1, 0);
    }

    /** Names the first few files, and counts the others. */
    static String firstFiles(List<String> paths) {
        int more = paths.size() - NAMED_FILES_MAX;
        return paths.stream()
                        .limit(NAMED_FILES_MAX)
                        .map(path -> "\"" + path + "\"")
                        .collect(Collectors.joining(", "))
                + (more > 0 ? " and " + more + (more == 1 ? " more file" : " more files") : "");
    }

    /** Says how many pieces are not valid and, for a folder, which files have bytes in them. */
    static String mismatch(Metainfo torrent, BitSet valid) {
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
