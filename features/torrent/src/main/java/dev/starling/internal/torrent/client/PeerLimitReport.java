package dev.starling.internal.torrent.client;

import dev.starling.internal.host.runner.RunnerLimitLog;
import dev.starling.internal.torrent.swarm.TorrentMachine;
import dev.starling.peer.World;
import java.util.Map;
import java.util.function.Consumer;

/** Reports the peers that one torrent refuses or evicts at its connection limit. */
final class PeerLimitReport {
    private final TorrentMachine machine;
    private final RunnerLimitLog log;
    private volatile long refused;
    private volatile long evicted;

    PeerLimitReport(TorrentMachine machine, RunnerLimitLog log) {
        this.machine = machine;
        this.log = log;
    }

    /** Returns the log that the torrents of a client share, so that its lines do not grow with their number. */
    static RunnerLimitLog newLog(World world, int peersMax, Consumer<String> output) {
        return new RunnerLimitLog(
                world,
                "torrent-peers",
                peersMax + " peers of one torrent",
                "this is normal in a large swarm and needs no action (TorrentConfig.peersMax sets the limit)",
                output);
    }

    /** Logs what the machine has counted since the last call. Only the thread that runs the machine may call it. */
    void update() {
        Map<String, Long> counters = machine.counters();
        long refusedNow = counters.getOrDefault("peers.refused", 0L);
        long evictedNow = counters.getOrDefault("peers.evicted", 0L);
        log.reached("declined a further peer", refusedNow - refused);
        log.reached("disconnected a peer to make room for another", evictedNow - evicted);
        refused = refusedNow;
        evicted = evictedNow;
    }

    /** Returns the counts as the last clause of a status, or nothing before the limit is reached. Any thread may call it. */
    String status() {
        return refused + evicted == 0 ? "" : "; " + refused + " declined and " + evicted + " replaced at the limit";
    }
}
