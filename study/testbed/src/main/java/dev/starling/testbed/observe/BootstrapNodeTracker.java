package dev.starling.testbed.observe;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Retains the start events of the running bootstrap nodes and of their links. It is not thread-safe. */
final class BootstrapNodeTracker implements Watch {
    private record Pair(int seed, int other) {}

    private final Map<Integer, Observation> seeds = new LinkedHashMap<>();
    private final Map<Pair, Observation> links = new LinkedHashMap<>();

    BootstrapNodeTracker() {}

    @Override
    public void saw(Observation observation) {
        if (observation instanceof Observation.PeerUp up && up.peer() < 0) {
            seeds.put(up.peer(), up);
        } else if (observation instanceof Observation.PeerDown down) {
            seeds.remove(down.peer());
            links.keySet().removeIf(link -> link.seed == down.peer() || link.other == down.peer());
        } else if (observation instanceof Observation.LinkUp up && up.one() < 0) {
            links.put(new Pair(up.one(), up.other()), up);
        } else if (observation instanceof Observation.LinkDown down && down.one() < 0) {
            links.remove(new Pair(down.one(), down.other()));
        }
    }

    List<Observation> all() {
        List<Observation> all = new ArrayList<>(seeds.values());
        all.addAll(links.values());
        return all;
    }
}
