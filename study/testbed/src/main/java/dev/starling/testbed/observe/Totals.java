package dev.starling.testbed.observe;

import dev.starling.internal.core.util.BoundedMap;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What all observations of a run add up to, including those that the log has dropped.
 *
 * @param lost the number of lost messages by reason
 * @param seeds the running bootstrap nodes, which the table of peers does not include
 * @param dead the times at which peers have stopped
 * @param commands the latest starts and results of commands
 */
public record Totals(
        List<Traffic> traffic,
        Map<String, Long> lost,
        List<Observation.PeerUp> seeds,
        List<Edge> seedLinks,
        Map<Integer, Long> dead,
        List<Observation> commands) {

    /** The messages of one kind. */
    public record Traffic(String kind, long sent, long received, long lost, long bytes) {}

    /** Returns the number of links of a bootstrap node. */
    public long linksOf(int seed) {
        return seedLinks.stream()
                .filter(edge -> edge.low() == seed || edge.high() == seed)
                .count();
    }

    /** Adds up observations. The jobs have a fixed set of kinds and reasons. It is not thread-safe. */
    static final class Builder {
        private static final int COMMANDS_MAX = 120;
        private static final int DEAD_MAX = 2000;

        private static final class Counters {
            long sent;
            long received;
            long lost;
            long bytes;
        }

        private final SortedMap<String, Counters> byKind = new TreeMap<>();
        private final SortedMap<String, Long> lost = new TreeMap<>();
        private final SortedMap<Integer, Observation.PeerUp> seeds = new TreeMap<>();
        private final SortedSet<Edge> seedLinks = new TreeSet<>();
        private final Map<Integer, Long> dead = BoundedMap.fifo(DEAD_MAX);
        private final Deque<Observation> commands = new ArrayDeque<>();

        void add(Observation observation) {
            if (observation instanceof Observation.Sent sent) {
                Counters counters = counters(sent);
                counters.sent++;
                counters.bytes += sent.bytes();
            } else if (observation instanceof Observation.Received received) {
                counters(received.sent()).received++;
            } else if (observation instanceof Observation.Lost loss) {
                counters(loss.sent()).lost++;
                lost.merge(loss.reason(), 1L, Long::sum);
            } else if (observation instanceof Observation.PeerUp up && up.peer() < 0) {
                seeds.put(up.peer(), up);
            } else if (observation instanceof Observation.PeerDown(long timeNs, int peer)) {
                seeds.remove(peer);
                seedLinks.removeIf(edge -> edge.low() == peer || edge.high() == peer);
                dead.put(peer, timeNs);
            } else if (observation instanceof Observation.LinkUp up && up.one() < 0) {
                seedLinks.add(new Edge(up.one(), up.other()));
            } else if (observation instanceof Observation.LinkDown down) {
                seedLinks.remove(new Edge(down.one(), down.other()));
            } else if (observation instanceof Observation.Asked || observation instanceof Observation.Obeyed) {
                commands.addLast(observation);
                if (commands.size() > COMMANDS_MAX) {
                    commands.removeFirst();
                }
            }
        }

        private Counters counters(Observation.Sent sent) {
            return byKind.computeIfAbsent(sent.kind(), _ -> new Counters());
        }

        Totals build() {
            List<Traffic> traffic = new ArrayList<>();
            byKind.forEach((kind, its) -> traffic.add(new Traffic(kind, its.sent, its.received, its.lost, its.bytes)));
            return new Totals(
                    traffic,
                    new TreeMap<>(lost),
                    List.copyOf(seeds.values()),
                    List.copyOf(seedLinks),
                    new LinkedHashMap<>(dead),
                    List.copyOf(commands));
        }
    }
}
