package dev.starling.cli.torrent;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Endpoint;
import dev.starling.programs.bittorrent.Torrent;
import dev.starling.programs.bittorrent.TorrentClient;
import dev.starling.programs.bittorrent.TorrentSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reports banned peers and failed sources during a download, and the answers of all sources when it stalls. */
final class DownloadDiagnostics implements AutoCloseable {
    private static final long TICK_MS = 500;
    /** Ten seconds, because trackers and the DHT take seconds to answer. */
    private static final int STALL_TICKS = 20;
    /** A stall is reported again at most once a minute, and only if an answer has changed. */
    private static final int REPEAT_TICKS = 120;
    /** Public torrents list dozens of dead trackers, which matter only if the download stalls. */
    private static final int FAILURE_NOTES_MAX = 10;

    private final Shell shell;
    private final Console console;
    private final TorrentClient client;
    private final Torrent torrent;
    private final Thread watching;
    private final Set<Endpoint> banned = new HashSet<>();
    private final Set<TorrentSource> failures = new HashSet<>();
    private List<TorrentSource> lastStall = List.of();
    private long lastProgress;
    private int idleTicks;

    private DownloadDiagnostics(Shell shell, Console console, TorrentClient client, Torrent torrent) {
        this.shell = shell;
        this.console = console;
        this.client = client;
        this.torrent = torrent;
        watching = Thread.ofVirtual().name("notes").start(this::watch);
    }

    static DownloadDiagnostics begin(Shell shell, Console console, TorrentClient client, Torrent torrent) {
        return new DownloadDiagnostics(shell, console, client, torrent);
    }

    /** Adds the field {@code sources} to an event. */
    static JsonLine withSources(JsonLine event, List<TorrentSource> sources) {
        return event.with(
                "sources",
                sources,
                (line, source) -> line.with("kind", source.kind())
                        .with("url", source.url())
                        .with("status", source.status())
                        .with("failed", source.failed()));
    }

    private void watch() {
        try {
            while (true) {
                Thread.sleep(TICK_MS);
                reportFailures();
                reportStall(torrent.progress());
            }
        } catch (InterruptedException end) {
            Thread.currentThread().interrupt();
        }
    }

    private void reportFailures() {
        for (Endpoint one : torrent.progress().banned()) {
            if (banned.add(one)) {
                note(one + " sent corrupt pieces and is banned");
            }
        }
        for (TorrentSource source : client.sources(torrent)) {
            if (source.failed() && failures.size() < FAILURE_NOTES_MAX && failures.add(source)) {
                note(text(source));
            }
        }
    }

    private void reportStall(Torrent.Progress now) {
        long progress = now.state().received() + now.looked();
        idleTicks = progress == lastProgress ? idleTicks + 1 : 0;
        lastProgress = progress;
        if (idleTicks % REPEAT_TICKS != STALL_TICKS) {
            return;
        }
        List<TorrentSource> sources = client.sources(torrent);
        if (sources.equals(lastStall)) {
            return;
        }
        lastStall = sources;
        long seconds = idleTicks * TICK_MS / 1000;
        note((now.state().peers() == 0 ? "no peers found so far" : "no data has arrived for " + seconds + " s")
                + "; still searching, press Ctrl-C to stop");
        sources.forEach(source -> note(text(source)));
        if (console.json()) {
            console.result(() -> withSources(JsonLine.event("stalled").with("seconds", seconds), sources), () -> "");
        }
    }

    private static String text(TorrentSource source) {
        return source.kind() + (source.url().isEmpty() ? "" : " " + source.url()) + ": " + source.status();
    }

    /** Prints a note in place of the progress line. */
    void note(String sentence) {
        if (shell.errIsTerminal()) {
            Console.write(shell, Progress.CLEAR);
        }
        console.note(sentence);
    }

    @Override
    public void close() {
        watching.interrupt();
        try {
            watching.join();
            reportFailures();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
