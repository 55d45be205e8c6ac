package dev.starling.cli.torrent;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.TerminalText;
import dev.starling.internal.core.text.SizeText;
import dev.starling.internal.host.problems.Subcode;
import dev.starling.internal.torrent.disk.TorrentListing;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.net.torrent.TorrentSource;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Progress;
import java.util.List;

/** Formats a torrent's description and progress. */
final class TorrentFormatter {

    private TorrentFormatter() {}

    static String text(Metainfo torrent) {
        Listing listing = TorrentListing.of(torrent).listing();
        return TerminalText.inline(torrent.name())
                + (torrent.folder() ? "/: " + listing.files() + (listing.files() == 1 ? " file, " : " files, ") : ": ")
                + SizeText.of((double) listing.bytes());
    }

    static Fields fields(Metainfo torrent) {
        Listing listing = TorrentListing.of(torrent).listing();
        return new Fields(
                torrent.name(),
                listing.bytes(),
                listing.files(),
                torrent.pieces(),
                torrent.infoHash().hex());
    }

    static List<SourceFields> sources(List<TorrentSource> sources) {
        return sources.stream()
                .map(source -> new SourceFields(source.kind(), source.url(), source.status(), source.failed()))
                .toList();
    }

    static Progress progress(TorrentDownload.Progress now) {
        int peers = now.peers();
        String peersText = peers == 0
                ? "looking for peers"
                : peers + (peers == 1 ? " peer" : " peers") + ", " + now.seeders() + " seeding";
        return new Progress(now.totalBytes(), now.verifiedBytes(), 0, peersText, 1, 0);
    }

    /** Converts a failure of the library, and adds the option or command that its remedy needs. */
    static CommandFailed failure(Console console, PeerException cause) {
        String message = String.valueOf(cause.getMessage());
        if (Subcode.PROXY_BYPASSED.is(cause)) {
            return new CommandFailed(message + console.advice(" with ", "--bypass-proxy", ""));
        }
        if (Subcode.UNUSABLE_TARGET.is(cause)) {
            return new CommandFailed(message + console.advice(" with ", "--output", ""));
        }
        return new CommandFailed(
                Subcode.INVALID_TORRENT.is(cause)
                        ? message + ", or create one with 'starling torrent create'"
                        : message);
    }

    record Fields(String name, long bytes, long files, long pieces, String infoHash) {}

    record SourceFields(String kind, String url, String status, boolean failed) {}
}
