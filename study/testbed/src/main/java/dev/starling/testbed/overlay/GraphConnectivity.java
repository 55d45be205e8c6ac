package dev.starling.testbed.overlay;

import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** Tests whether a graph is connected. */
final class GraphConnectivity {
    private GraphConnectivity() {}

    /**
     * Returns whether the graph is connected, treating every link as bidirectional.
     *
     * @param links the neighbours of each node; links to unlisted nodes are ignored
     */
    static <K extends Comparable<? super K>> boolean isConnected(Map<K, ? extends Set<K>> links) {
        Map<K, Set<K>> both = new TreeMap<>();
        links.keySet().forEach(one -> both.put(one, new LinkedHashSet<>()));
        links.forEach((one, others) -> others.forEach(other -> {
            Set<K> theirs = both.get(other);
            if (theirs != null) {
                theirs.add(one);
                both.getOrDefault(one, new HashSet<>()).add(other);
            }
        }));
        Set<K> reached = new HashSet<>();
        ArrayDeque<K> next = new ArrayDeque<>();
        both.keySet().stream().findFirst().ifPresent(next::add);
        while (!next.isEmpty()) {
            K one = next.remove();
            if (reached.add(one)) {
                next.addAll(both.getOrDefault(one, Set.of()));
            }
        }
        return reached.size() == both.size();
    }
}
