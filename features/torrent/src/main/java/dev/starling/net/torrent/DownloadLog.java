package dev.starling.net.torrent;

import dev.starling.internal.core.text.VisibleText;
import java.time.Duration;
import java.util.stream.Collectors;

/** The default listeners of a download, which write to the system logger. */
final class DownloadLog {
    private DownloadLog() {}

    static void notice(String notice) {
        log(System.Logger.Level.INFO, notice);
    }

    static void stall(TorrentDownload download, Duration idle) {
        log(
                System.Logger.Level.WARNING,
                download + " has received no data for " + idle.toSeconds() + " s and keeps trying; "
                        + download.sources().stream()
                                .map(TorrentSource::describe)
                                .collect(Collectors.joining("; ")));
    }

    private static void log(System.Logger.Level level, String message) {
        System.getLogger("dev.starling.torrent").log(level, VisibleText.inline(message));
    }
}
