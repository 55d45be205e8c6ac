package dev.starling.internal.inspector.recording;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The propagation trees of the most recent publications. A peer's hop is the first copy that reaches it, and its parent is the hop of the
 * neighbour that sent this copy. At a limit, the oldest trees are dropped whole. This class is not thread-safe.
 *
 * @param <K> the id of a publication
 * @param <P> a peer
 * @param <H> what is retained about a hop, and about the publication at the root
 */
public final class Propagations<K, P, H> {
    private final int treesMax;
    private final int hopsMax;
    private final SequencedMap<K, SequencedMap<P, H>> trees = new LinkedHashMap<>();
    private int hops;

    /** @param hopsMax the limit for all trees together, which only a single tree may exceed */
    public Propagations(int treesMax, int hopsMax) {
        this.treesMax = treesMax;
        this.hopsMax = hopsMax;
    }

    /** Starts a tree, unless the publication has one. */
    public void published(K id, P publisher, H root) {
        if (!trees.containsKey(id)) {
            trees.computeIfAbsent(id, key -> new LinkedHashMap<>()).put(publisher, root);
            trim();
        }
    }

    /**
     * Notes that a copy has reached a peer, and returns the peer's hop, or null if the publication is unknown.
     *
     * @param first creates the hop if this is the first copy; it gets the root, and the neighbour's hop if that was observed
     */
    public @Nullable H reached(K id, P peer, P neighbour, BiFunction<H, @Nullable H, H> first) {
        SequencedMap<P, H> tree = trees.get(id);
        if (tree == null) {
            return null;
        }
        H hop = tree.get(peer);
        if (hop == null) {
            hop = first.apply(tree.firstEntry().getValue(), tree.get(neighbour));
            tree.put(peer, hop);
            hops++;
            trim();
        }
        return hop;
    }

    private void trim() {
        while (trees.size() > treesMax || (hops > hopsMax && trees.size() > 1)) {
            hops -= trees.pollFirstEntry().getValue().size() - 1;
        }
    }

    public @Nullable H root(K id) {
        SequencedMap<P, H> tree = trees.get(id);
        return tree == null ? null : tree.firstEntry().getValue();
    }

    /** Returns the roots of all trees, newest first. */
    public List<H> roots() {
        return trees.reversed().values().stream()
                .map(tree -> tree.firstEntry().getValue())
                .toList();
    }

    /** Returns the root and the hops of a tree, each parent before its children, or nothing if the publication is unknown. */
    public List<H> tree(K id) {
        SequencedMap<P, H> tree = trees.get(id);
        return tree == null ? List.of() : List.copyOf(tree.values());
    }
}
