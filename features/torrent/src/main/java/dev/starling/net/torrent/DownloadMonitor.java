package dev.starling.net.torrent;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.client.Torrent;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Reports banned peers, failed sources and stalls while a download's task waits. Only that task uses it, except for {@link #post}. */
final class DownloadMonitor {
    static final Duration TICK = Duration.ofMillis(500);
    /** Ten seconds, because trackers and the DHT take seconds to answer. */
    private static final int STALL_TICKS = 20;
    /** A stall is reported again at most once a minute, and only if an answer has changed. */
    private static final int REPEAT_TICKS = 120;
    /** Public torrents list dozens of dead trackers, which matter only if the download stalls. */
    private static final int FAILURE_NOTICES_MAX = 10;

    private final World world;
    private final TorrentDownload download;
    private final TorrentOptions options;
    private final Queue<String> posted = new ConcurrentLinkedQueue<>();
    private final Set<Endpoint> banned = new HashSet<>();
    private final Set<TorrentSource> failures = new HashSet<>();
    private List<TorrentSource> lastStall = List.of();
    private long lastProgress;
    private int idleTicks;

    DownloadMonitor(World world, TorrentDownload download, TorrentOptions options) {
        this.world = world;
        this.download = download;
        this.options = options;
    }

    /** Queues a notice from another task. */
    void post(String notice) {
        posted.add(notice);
    }

    /**
     * Waits for a step of the download, and reports problems meanwhile.
     *
     * @throws PeerException if the step fails, or with {@code CLOSED} if the download or its world is closed
     */
    <T> T await(Pending<T> step) {
        while (true) {
            Duration began = world.elapsed();
            Optional<T> result = step.await(TICK);
            if (download.whenComplete().isDone() || Thread.currentThread().isInterrupted()) {
                throw TorrentDownload.cancelled();
            }
            reportFailures();
            if (result.isPresent()) {
                return result.get();
            }
            // In a world that is closing, every wait returns at once.
            if (world.elapsed().minus(began).compareTo(TICK.dividedBy(2)) > 0) {
                reportStall(download.torrent().progress());
            }
        }
    }

    private void reportFailures() {
        for (String notice = posted.poll(); notice != null; notice = posted.poll()) {
            options.noticeListener.accept(notice);
        }
        for (Endpoint peer : download.torrent().progress().banned()) {
            if (banned.add(peer)) {
                options.noticeListener.accept(peer + " sent corrupt pieces and is banned");
            }
        }
        for (TorrentSource source : download.sources()) {
            if (source.failed() && failures.size() < FAILURE_NOTICES_MAX && failures.add(source)) {
                options.noticeListener.accept(source.describe());
            }
        }
    }

    private void reportStall(Torrent.Progress now) {
        long progress = now.state().received() + now.looked();
        idleTicks = progress == lastProgress ? idleTicks + 1 : 0;
        lastProgress = progress;
        if (idleTicks % REPEAT_TICKS == STALL_TICKS && !download.sources().equals(lastStall)) {
            lastStall = download.sources();
            options.stallListener.accept(download, TICK.multipliedBy(idleTicks));
        }
    }
}
