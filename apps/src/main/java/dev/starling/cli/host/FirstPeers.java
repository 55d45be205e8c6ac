package dev.starling.cli.host;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Stop;
import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Says that none of the peers to begin with was reached, since a host by itself only counts it and goes on trying. */
final class FirstPeers {
    private static final Duration LOOK_EVERY = Duration.ofMillis(500);

    private FirstPeers() {}

    /** Watches until one is reached or all have been tried once, or the command is to end. */
    static void watch(Peer peer, List<Multiaddr> bootstrap, Stop stop, Console console) {
        while (!bootstrap.isEmpty() && !stop.within(LOOK_EVERY)) {
            Map<String, Long> counters = peer.status().counters();
            // Where another peer answers, that has been said.
            if (counters.getOrDefault("bootstrap.reached", 0L) > 0
                    || counters.getOrDefault("bootstrap.wrong-peer", 0L) >= bootstrap.size()) {
                return;
            }
            // The second round begins a while after the first one is over.
            if (counters.getOrDefault("bootstrap.rounds", 0L) > 1) {
                console.note("nobody answers at "
                        + bootstrap.stream().map(Multiaddr::toString).collect(Collectors.joining(", "))
                        + "; trying again from time to time");
                return;
            }
        }
    }
}
