package dev.starling.testbed.web;

import dev.starling.internal.core.util.BoundedMap;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.Overview;
import dev.starling.testbed.observe.Observation;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Aggregates observations into messages by kind, losses by reason and recent commands. It is not thread-safe. */
final class ObservationTotals {
    private static final int KINDS_MAX = 64;
    private static final int ASKED_MAX = 60;
    private static final int DEAD_MAX = 2000;

    /** Counts of one kind of message. */
    static final class Traffic {
        long sent;
        long received;
        long lost;
        long bytes;
    }

    final SortedMap<String, Traffic> byKind = new TreeMap<>();
    final SortedMap<String, Long> lostByReason = new TreeMap<>();
    final SortedMap<Integer, Observation.PeerUp> seeds = new TreeMap<>();
    final SortedSet<Topology.Edge> seedLinks = new TreeSet<>();
    final DeliveryTracker items = new DeliveryTracker();
    /** The stopped peers and the times at which they stopped. */
    final Map<Integer, Long> dead = BoundedMap.fifo(DEAD_MAX);
    /** The most recent commands and their results. */
    final ArrayDeque<Observation> asked = new ArrayDeque<>();

    /**
     * Starts with the current peers, bootstrap nodes and their links, because the log may no longer contain their start
     * events.
     */
    ObservationTotals(Overview now, List<Observation> ofSeeds) {
        ofSeeds.forEach(this::take);
        now.peers().forEach(peer -> items.joined(peer.number()));
    }

    void take(Observation observation) {
        switch (observation) {
            case Observation.Sent sent -> {
                Traffic traffic = traffic(sent.kind());
                traffic.sent++;
                traffic.bytes += sent.bytes();
            }
            case Observation.Received received -> traffic(received.sent().kind()).received++;
            case Observation.Lost lost -> {
                traffic(lost.sent().kind()).lost++;
                lostByReason.merge(lostByReason.size() < KINDS_MAX ? lost.reason() : "other", 1L, Long::sum);
            }
            case Observation.Published published -> items.published(published);
            case Observation.Delivered delivered -> items.delivered(delivered);
            case Observation.PeerUp up -> {
                if (up.peer() < 0) {
                    seeds.put(up.peer(), up);
                } else {
                    items.joined(up.peer());
                }
            }
            case Observation.PeerDown down -> {
                seeds.remove(down.peer());
                seedLinks.removeIf(edge -> edge.low() == down.peer() || edge.high() == down.peer());
                items.left(down.peer());
                dead.put(down.peer(), down.timeNs());
            }
            case Observation.LinkUp up -> {
                if (up.one() < 0) {
                    seedLinks.add(new Topology.Edge(up.one(), up.other()));
                }
            }
            case Observation.LinkDown down -> seedLinks.remove(new Topology.Edge(down.one(), down.other()));
            case Observation.Obeyed obeyed -> remember(obeyed);
            case Observation.Asked begun -> remember(begun);
        }
    }

    private void remember(Observation control) {
        asked.addLast(control);
        if (asked.size() > 2 * ASKED_MAX) {
            asked.removeFirst();
        }
    }

    long seedLinks(int seed) {
        return seedLinks.stream()
                .filter(edge -> edge.low() == seed || edge.high() == seed)
                .count();
    }

    private Traffic traffic(String kind) {
        String name = byKind.size() < KINDS_MAX || byKind.containsKey(kind) ? kind : "other";
        return byKind.computeIfAbsent(name, each -> new Traffic());
    }
}
