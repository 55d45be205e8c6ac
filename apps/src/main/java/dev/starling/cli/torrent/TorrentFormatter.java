package dev.starling.cli.torrent;

import dev.starling.bittorrent.Metainfo;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.TerminalText;
import dev.starling.display.SizeText;
import dev.starling.net.torrent.TorrentListing;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Progress;

/** Formats a torrent's description and progress. */
final class TorrentFormatter {

    private TorrentFormatter() {}

    static String text(Metainfo torrent) {
        Listing listing = TorrentListing.of(torrent).listing();
        return TerminalText.inline(torrent.name())
                + (torrent.folder() ? "/: " + listing.files() + (listing.files() == 1 ? " file, " : " files, ") : ": ")
                + SizeText.of((double) listing.bytes());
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
}
