package dev.starling.testbed.web;

import dev.starling.internal.core.util.BoundedMap;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Reconstructs the propagation tree of each published item from the observations. A peer's parent is the sender of the
 * first message that carried the item; for a fragmented item, it is the last sender before delivery. This class
 * subscribes to the log, because in a large run the log overwrites a message before it has reached all peers. It is
 * thread-safe.
 */
final class PropagationTrees implements TraceSource {
    private static final List<String> CARRIERS = List.of("PUBLISH", "MESSAGE");

    /** The number of items per peer whose first copy is retained until delivery. */
    private static final int FIRSTS_MAX = 64;

    /** The number of recent messages retained per peer. */
    private static final int REMEMBERED = 8;

    /**
     * The placeholder for an unobserved message. On an overloaded machine, a slow message is counted as lost but still
     * arrives.
     */
    private static final String UNSEEN = "not seen";

    private static final int TREES_MAX = 100;
    private static final int HOPS_MAX = 200_000;
    private static final int IN_FLIGHT_MAX = 1 << 16;
    private static final int EARLY_MAX = 1 << 12;

    private final LinkedHashMap<String, Tree> trees = new LinkedHashMap<>();
    private final LinkedHashMap<Long, Long> sentNs = BoundedMap.fifo(IN_FLIGHT_MAX);
    /** The send counts of each item, with the most recently sent item last. */
    private final LinkedHashMap<String, Copies> copies = new LinkedHashMap<>(16, 0.75f, true);

    private final ObservationLog log;
    private final Map<Integer, Long> upNs = new HashMap<>();
    private final Map<Integer, Deque<ReceivedMessage>> latest = new HashMap<>();
    private final Map<Integer, SequencedMap<String, ReceivedMessage>> firsts = new HashMap<>();
    /** On real sockets, a delivery can be observed before the publication. */
    private final Deque<EarlyDelivery> early = new ArrayDeque<>();

    private int hopsKept;

    /** Processes the log's current content and subscribes to future observations. */
    PropagationTrees(ObservationLog log) {
        this.log = log;
        synchronized (log) {
            log.since(log.oldest(), Integer.MAX_VALUE).observations().forEach(this::saw);
            log.follow(this::saw);
        }
    }

    /**
     * A received message.
     *
     * @param item the item that it carried, or an empty string if unknown
     */
    private record ReceivedMessage(int from, String kind, long sentNs, long timeNs, String item) {}

    /**
     * A delivery observed before its publication.
     *
     * @param before the messages that the peer had received by then
     */
    private record EarlyDelivery(Observation.Delivered delivered, List<ReceivedMessage> before) {}

    /** A hop: the message, and the time of delivery to the application. */
    private record Hop(int from, String kind, long sentNs, long receivedNs, long deliveredNs) {}

    private static final class Copies {
        int sent;
        int lost;
    }

    /** The propagation tree of one item. */
    private static final class Tree {
        final Observation.Published published;
        final Map<Integer, Hop> hops = new LinkedHashMap<>();
        long lastNs;
        int copies;
        int lost;
        /** The peers in the tree that started after the publication. */
        final BitSet later = new BitSet();

        Tree(Observation.Published published) {
            this.published = published;
            lastNs = published.timeNs();
        }
    }

    @Override
    public synchronized List<Trace> traces(String search, int most) {
        List<Trace> found = new ArrayList<>();
        for (Tree tree : trees.values()) {
            Observation.Published root = tree.published;
            if (root.item().startsWith(search) || root.text().contains(search)) {
                found.addFirst(new Trace(
                        root.item(),
                        "publish: " + root.text(),
                        root.timeNs(),
                        tree.lastNs - root.timeNs(),
                        tree.hops.size() + 1 - tree.later.cardinality(),
                        tree.hops.size() + 1 - tree.later.cardinality()));
            }
        }
        return found.size() <= most ? found : found.subList(0, most);
    }

    @Override
    public Optional<List<Span>> spans(String id) {
        return copy(id).map(PropagationTrees::spans);
    }

    /** Copies a tree, so that log writers do not wait while its spans are built. */
    private synchronized Optional<Tree> copy(String id) {
        return Optional.ofNullable(trees.get(id)).map(tree -> {
            Tree copy = new Tree(tree.published);
            copy.hops.putAll(tree.hops);
            copy.lastNs = tree.lastNs;
            Copies counted = copies.getOrDefault(id, new Copies());
            copy.copies = counted.sent;
            copy.lost = counted.lost;
            copy.later.or(tree.later);
            return copy;
        });
    }

    private static List<Span> spans(Tree tree) {
        Observation.Published root = tree.published;
        List<Span> spans = new ArrayList<>();
        spans.add(new Span(
                "p" + root.peer(),
                "",
                "publish",
                root.peer(),
                root.timeNs(),
                tree.lastNs - root.timeNs(),
                false,
                Map.of(
                        "text",
                        root.text(),
                        "copies sent",
                        String.valueOf(tree.copies),
                        "copies lost",
                        String.valueOf(tree.lost))));
        tree.hops.forEach((peer, hop) -> spans.add(new Span(
                "p" + peer,
                hop.from == root.peer() || tree.hops.containsKey(hop.from) ? "p" + hop.from : "p" + root.peer(),
                hop.kind + (hop.kind.equals(UNSEEN) ? "" : " " + hop.from) + " → " + peer,
                peer,
                hop.sentNs,
                hop.deliveredNs - hop.sentNs,
                false,
                attributes(hop, peer >= 0 && tree.later.get(peer)))));
        return spans;
    }

    private static Map<String, String> attributes(Hop hop, boolean later) {
        Map<String, String> all = new LinkedHashMap<>();
        all.put("on its way", millis(hop.receivedNs - hop.sentNs));
        all.put("until given", millis(hop.deliveredNs - hop.receivedNs));
        if (later) {
            all.put("came later", "yes");
        }
        return all;
    }

    private static String millis(long ns) {
        return ns / 1e6 + " ms";
    }

    private synchronized void saw(Observation observation) {
        if (observation instanceof Observation.Sent sent && CARRIERS.contains(sent.kind())) {
            sentNs.put(sent.message(), sent.timeNs());
            log.itemOf(sent.message()).ifPresent(item -> copiesOf(item).sent++);
        } else if (observation instanceof Observation.Received each && CARRIERS.contains(each.kind())) {
            received(each);
        } else if (observation instanceof Observation.Lost lost) {
            sentNs.remove(lost.message());
            log.itemOf(lost.message()).ifPresent(item -> copiesOf(item).lost++);
        } else if (observation instanceof Observation.PeerUp up) {
            upNs.put(up.peer(), up.timeNs());
        } else if (observation instanceof Observation.PeerDown down) {
            latest.remove(down.peer());
            firsts.remove(down.peer());
            upNs.remove(down.peer());
        } else if (observation instanceof Observation.Published published) {
            published(published);
        } else if (observation instanceof Observation.Delivered delivered) {
            delivered(delivered, cameTo(delivered.peer()));
        }
    }

    private Copies copiesOf(String item) {
        if (copies.size() > EARLY_MAX) {
            copies.pollFirstEntry();
        }
        return copies.computeIfAbsent(item, any -> new Copies());
    }

    private void received(Observation.Received each) {
        long leftNs = Objects.requireNonNullElse(sentNs.remove(each.message()), each.timeNs());
        String item = log.itemOf(each.message()).orElse("");
        ReceivedMessage came = new ReceivedMessage(each.from(), each.kind(), leftNs, each.timeNs(), item);
        Deque<ReceivedMessage> last = cameTo(each.to());
        if (last.size() == REMEMBERED) {
            last.removeLast();
        }
        last.addFirst(came);
        Tree tree = trees.get(item);
        if (!item.isEmpty() && (tree == null || !tree.hops.containsKey(each.to()))) {
            SequencedMap<String, ReceivedMessage> its = firstsOf(each.to());
            its.putIfAbsent(item, came);
            if (its.size() > FIRSTS_MAX) {
                its.pollFirstEntry();
            }
        }
    }

    private SequencedMap<String, ReceivedMessage> firstsOf(int peer) {
        return firsts.computeIfAbsent(peer, to -> new LinkedHashMap<>());
    }

    private Deque<ReceivedMessage> cameTo(int peer) {
        return latest.computeIfAbsent(peer, to -> new ArrayDeque<>(REMEMBERED));
    }

    private void published(Observation.Published published) {
        while (trees.size() >= TREES_MAX) {
            forgetOldest();
        }
        trees.putIfAbsent(published.item(), new Tree(published));
        List<EarlyDelivery> its = early.stream()
                .filter(each -> each.delivered.item().equals(published.item()))
                .toList();
        early.removeIf(each -> each.delivered.item().equals(published.item()));
        its.forEach(each -> delivered(each.delivered, each.before));
    }

    private void delivered(Observation.Delivered delivered, Collection<ReceivedMessage> before) {
        Tree tree = trees.get(delivered.item());
        if (tree == null) {
            if (early.size() == EARLY_MAX) {
                early.removeFirst();
            }
            early.addLast(new EarlyDelivery(delivered, List.copyOf(before)));
        } else if (delivered.peer() != tree.published.peer()) {
            hop(tree, delivered.peer(), delivered.timeNs(), before);
            while (hopsKept > HOPS_MAX && trees.size() > 1) {
                forgetOldest();
            }
        }
    }

    private void forgetOldest() {
        hopsKept -= trees.pollFirstEntry().getValue().hops.size();
    }

    /**
     * Records the hop that brought an item to a peer, and the hop to its sender if that is a relaying bootstrap node.
     */
    private void hop(Tree tree, int peer, long timeNs, Collection<ReceivedMessage> before) {
        ReceivedMessage seen = carrier(tree, peer, timeNs, before);
        if (tree.hops.containsKey(peer) || (seen == null && peer < 0)) {
            return;
        }
        ReceivedMessage came = seen != null
                ? seen
                : new ReceivedMessage(tree.published.peer(), UNSEEN, tree.published.timeNs(), timeNs, "");
        tree.hops.put(peer, new Hop(came.from, came.kind, came.sentNs, came.timeNs, timeNs));
        hopsKept++;
        firstsOf(peer).remove(tree.published.item());
        if (peer >= 0 && upNs.getOrDefault(peer, 0L) > tree.published.timeNs()) {
            tree.later.set(peer);
        } else if (peer >= 0) {
            tree.lastNs = Math.max(tree.lastNs, timeNs);
        }
        if (came.from < 0) {
            ReceivedMessage relayed = carrier(tree, came.from, came.sentNs, cameTo(came.from));
            hop(tree, came.from, relayed == null ? came.sentNs : relayed.timeNs, cameTo(came.from));
        }
    }

    /**
     * Returns the message that brought an item to a peer. If no message is known to have carried it, this is the latest
     * one that carried no other item, preferably from a peer that has the item.
     *
     * @param before the peer's recent messages, newest first
     */
    private @Nullable ReceivedMessage carrier(Tree tree, int peer, long timeNs, Collection<ReceivedMessage> before) {
        ReceivedMessage first = firstsOf(peer).get(tree.published.item());
        if (first != null && first.timeNs <= timeNs && !hasItFrom(tree, first.from, peer)) {
            return first;
        }
        List<ReceivedMessage> possible = before.stream()
                .filter(each -> each.timeNs <= timeNs && each.timeNs >= tree.published.timeNs())
                .filter(each -> each.item.equals(tree.published.item()) || !trees.containsKey(each.item))
                .filter(each -> !hasItFrom(tree, each.from, peer))
                .toList();
        ReceivedMessage other = null;
        for (ReceivedMessage each : possible) {
            if (each.from == tree.published.peer() || tree.hops.containsKey(each.from)) {
                return each;
            }
            other = other == null ? each : other;
        }
        return other;
    }

    /** Returns whether the item reached a peer through another peer. */
    private static boolean hasItFrom(Tree tree, int peer, int other) {
        int at = peer;
        while (at != other) {
            Hop hop = tree.hops.get(at);
            if (hop == null) {
                return false;
            }
            at = hop.from;
        }
        return true;
    }
}
