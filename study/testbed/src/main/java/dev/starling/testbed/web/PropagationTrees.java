package dev.starling.testbed.web;

import dev.starling.internal.inspector.recording.Propagations;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Shows the propagation tree of each published item as a trace. A trace has the peers to which the item was delivered, and the bootstrap
 * nodes that relayed it to them. A fragmented item follows its first packet. This class follows the log, because in a large run the log
 * drops a message before it has reached all peers. It is thread-safe.
 */
final class PropagationTrees implements TraceSource {
    private static final int TREES_MAX = 100;
    private static final int HOPS_MAX = 200_000;
    private static final long NOT_YET = -1;

    /** What the hops of one item have in common. */
    private static final class Item {
        final Observation.Published published;
        int copiesSent;
        int copiesLost;
        /** The number of spans and the last delivery, without the peers that started after the publication. */
        int spans = 1;

        long lastNs;

        Item(Observation.Published published) {
            this.published = published;
            lastNs = published.timeNs();
        }
    }

    /** The arrival of an item at a peer. */
    private static final class Hop {
        final Item item;
        final int peer;
        final @Nullable Hop parent;
        /** The copy that arrived. The root has none, nor has a copy that was so slow that it was counted as lost. */
        final Observation.@Nullable Received copy;

        long deliveredNs = NOT_YET;
        boolean later;

        Hop(Item item, int peer, @Nullable Hop parent, Observation.@Nullable Received copy) {
            this.item = item;
            this.peer = peer;
            this.parent = parent;
            this.copy = copy;
        }
    }

    private final Propagations<String, Integer, Hop> trees = new Propagations<>(TREES_MAX, HOPS_MAX);
    private final Map<Integer, Long> upNs = new HashMap<>();

    PropagationTrees(ObservationLog log) {
        log.follow(this::saw);
    }

    private synchronized void saw(Observation observation) {
        if (observation instanceof Observation.Sent sent) {
            item(sent.item()).ifPresent(item -> item.copiesSent++);
        } else if (observation instanceof Observation.Lost lost) {
            item(lost.sent().item()).ifPresent(item -> item.copiesLost++);
        } else if (observation instanceof Observation.Received copy) {
            Observation.Sent sent = copy.sent();
            trees.reached(
                    sent.item(), sent.to(), sent.from(), (root, parent) -> new Hop(root.item, sent.to(), parent, copy));
        } else if (observation instanceof Observation.Published item) {
            trees.published(item.item(), item.peer(), new Hop(new Item(item), item.peer(), null, null));
        } else if (observation instanceof Observation.Delivered(long timeNs, int peer, String item)) {
            Hop hop = trees.reached(item, peer, peer, (root, _) -> new Hop(root.item, peer, null, null));
            if (hop != null && hop.deliveredNs == NOT_YET && peer != hop.item.published.peer()) {
                delivered(hop, timeNs);
            }
        } else if (observation instanceof Observation.PeerUp up) {
            upNs.put(up.peer(), up.timeNs());
        } else if (observation instanceof Observation.PeerDown down) {
            upNs.remove(down.peer());
        }
    }

    private Optional<Item> item(String id) {
        return Optional.ofNullable(trees.root(id)).map(root -> root.item);
    }

    private void delivered(Hop hop, long timeNs) {
        // A bootstrap node has no application, so it enters the trace with the first peer that got the item from it.
        Hop seed = hop.parent;
        if (seed != null && seed.peer < 0 && seed.deliveredNs == NOT_YET && seed.copy != null) {
            delivered(seed, seed.copy.timeNs());
        }
        hop.later = upNs.getOrDefault(hop.peer, 0L) > hop.item.published.timeNs();
        hop.deliveredNs = timeNs;
        if (!hop.later) {
            hop.item.spans++;
            hop.item.lastNs = hop.peer < 0 ? hop.item.lastNs : Math.max(hop.item.lastNs, timeNs);
        }
    }

    @Override
    public synchronized List<Trace> traces(String search, int most) {
        return trees.roots().stream()
                .map(root -> root.item)
                .filter(item -> item.published.item().startsWith(search)
                        || item.published.text().contains(search))
                .limit(most)
                .map(item -> new Trace(
                        item.published.item(),
                        "publish: " + item.published.text(),
                        item.published.timeNs(),
                        item.lastNs - item.published.timeNs(),
                        item.spans,
                        item.spans))
                .toList();
    }

    @Override
    public Optional<List<Span>> spans(String id) {
        List<Span> spans = new ArrayList<>();
        List<Hop> hops;
        synchronized (this) {
            item(id).ifPresent(item -> spans.add(rootSpan(item)));
            hops = trees.tree(id).stream()
                    .filter(hop -> hop.deliveredNs != NOT_YET)
                    .toList();
        }
        // A delivered hop no longer changes, so the writers of the log need not wait for this.
        Set<Hop> shown = new HashSet<>(hops);
        hops.forEach(hop -> spans.add(span(hop, shown.contains(hop.parent) ? hop.parent : null)));
        return spans.isEmpty() ? Optional.empty() : Optional.of(spans);
    }

    private static Span rootSpan(Item item) {
        Observation.Published root = item.published;
        Map<String, String> attributes = Map.of(
                "text", root.text(),
                "copies sent", String.valueOf(item.copiesSent),
                "copies lost", String.valueOf(item.copiesLost));
        return new Span(
                "p" + root.peer(),
                "",
                "publish",
                root.peer(),
                root.timeNs(),
                item.lastNs - root.timeNs(),
                false,
                attributes);
    }

    /** @param parent null for a child of the root */
    private static Span span(Hop hop, @Nullable Hop parent) {
        Observation.Received copy = hop.copy;
        long sentNs = copy == null ? hop.item.published.timeNs() : copy.sent().timeNs();
        long arrivedNs = copy == null ? hop.deliveredNs : copy.timeNs();
        Map<String, String> attributes = new LinkedHashMap<>();
        attributes.put("on its way", (arrivedNs - sentNs) / 1e6 + " ms");
        attributes.put("until given", (hop.deliveredNs - arrivedNs) / 1e6 + " ms");
        if (hop.later) {
            attributes.put("came later", "yes");
        }
        return new Span(
                "p" + hop.peer,
                "p" + (parent == null ? hop.item.published.peer() : parent.peer),
                (copy == null
                                ? "not seen"
                                : copy.sent().kind() + " " + copy.sent().from()) + " → " + hop.peer,
                hop.peer,
                sentNs,
                hop.deliveredNs - sentNs,
                false,
                attributes);
    }
}
