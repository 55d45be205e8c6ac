package dev.starling.cli.host;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.StopSignal;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.bootstrap.BootstrapStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Warns if no bootstrap peer is reachable. The host itself only counts the failures and retries. */
final class BootstrapWatch {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private BootstrapWatch() {}

    /** Blocks until a bootstrap peer is reached, all have been tried once, or the command is stopped. */
    static void watch(Peer peer, List<Multiaddr> bootstrap, StopSignal stop, Console console) {
        while (!bootstrap.isEmpty() && !stop.within(POLL_INTERVAL)) {
            Map<String, Long> counters = peer.status().counters();
            // A response from the wrong peer has already been reported.
            if (counters.getOrDefault("bootstrap.reached", 0L) > 0
                    || counters.getOrDefault("bootstrap.wrong-peer", 0L) >= bootstrap.size()) {
                return;
            }
            // The second round starts some time after the first has ended.
            if (counters.getOrDefault("bootstrap.rounds", 0L) > 1) {
                BootstrapStatus.problemOf(peer).ifPresent(problem -> console.note(problem + "; retrying periodically"));
                return;
            }
        }
    }
}
