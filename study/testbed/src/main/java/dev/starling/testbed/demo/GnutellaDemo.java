package dev.starling.testbed.demo;

import dev.starling.testbed.demo.DemoKind.Command;
import java.util.ArrayList;
import java.util.List;

/** One Gnutella query, hop by hop: its flood, its hits and a Push. */
final class GnutellaDemo implements Demo {
    static final List<Command> COMMANDS = List.of(
            new Command(
                    "query TTL",
                    "query [0-9]{1,3}",
                    "Restarts all peers, and lets peer 0 send a Query with a TTL from 1 to 7."),
            new Command("hop", "hop", "Delivers the messages that are in flight."),
            new Command("finish", "finish", "Continues until no message is in flight."),
            new Command("push", "push", "Peer 0 sends a Push to the peer of its first hit."),
            new Command("crash PEER", "crash [0-9]{1,3}", "Stops a peer without notice."));

    private static final int TTL_MAX = 7;

    private final long seed;
    private GnutellaSearch search;

    GnutellaDemo(long seed) {
        this.seed = seed;
        search = new GnutellaSearch(seed, TTL_MAX);
    }

    @Override
    public Frame frame(String text) {
        return search.frame(text, List.of());
    }

    @Override
    public Outcome execute(List<String> words) {
        List<Frame> frames = new ArrayList<>();
        switch (words.getFirst()) {
            case "query" -> frames.add(query(Integer.parseInt(words.get(1))));
            case "push" -> frames.add(search.push());
            case "crash" -> frames.add(search.crash(Integer.parseInt(words.get(1))));
            case "hop" -> frames.add(search.hop());
            default -> {
                do {
                    frames.add(search.hop());
                } while (!search.isQuiet());
            }
        }
        return search.outcome(frames);
    }

    private Frame query(int ttl) {
        if (ttl < 1 || ttl > TTL_MAX) {
            throw new IllegalArgumentException("the TTL must be from 1 to " + TTL_MAX + ", not " + ttl);
        }
        search = new GnutellaSearch(seed, ttl);
        return search.query();
    }
}
