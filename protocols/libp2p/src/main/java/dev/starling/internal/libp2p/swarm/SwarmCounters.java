package dev.starling.internal.libp2p.swarm;

import java.util.SortedMap;
import java.util.TreeMap;

/** The swarm's event counters, by name. The number of names is limited, because drivers supply some of the codes. */
final class SwarmCounters {
    private static final int NAMES_MAX = 256;

    private final TreeMap<String, Long> counts = new TreeMap<>();

    void add(String name) {
        counts.merge(counts.containsKey(name) || counts.size() < NAMES_MAX ? name : "other", 1L, Long::sum);
    }

    void add(String kind, String code) {
        add(kind + "." + code);
    }

    long get(String name) {
        return counts.getOrDefault(name, 0L);
    }

    SortedMap<String, Long> snapshot() {
        return new TreeMap<>(counts);
    }
}
