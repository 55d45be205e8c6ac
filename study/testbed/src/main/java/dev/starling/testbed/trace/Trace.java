package dev.starling.testbed.trace;

import dev.starling.core.SpanRecord;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.LongConsumer;

/**
 * The known spans of a trace.
 *
 * @param traceId 32 hexadecimal digits
 * @param spans the spans, ordered by start time
 */
public record Trace(String traceId, List<SpanRecord> spans) {
    /**
     * A span in the trace's tree.
     *
     * @param delayNs the time from its parent's start to its own, or 0 without a parent
     * @param orphan whether it names a parent that is unknown
     */
    public record Node(SpanRecord span, long delayNs, boolean orphan, List<Node> children) {}

    /**
     * The summary of a trace.
     *
     * @param name the name of its first span
     * @param peers the number of peers involved
     * @param failed whether any span failed
     */
    public record Summary(
            String traceId, String name, String peer, long startNs, long endNs, int spans, int peers, boolean failed) {}

    /** Orders the spans. */
    public Trace {
        spans = spans.stream()
                .sorted(Comparator.comparingLong(SpanRecord::startNs))
                .toList();
    }

    /** Returns the peers involved. */
    public SortedSet<String> peers() {
        SortedSet<String> peers = new TreeSet<>();
        spans.forEach(span -> peers.add(span.peer()));
        return peers;
    }

    public Summary summary() {
        SpanRecord first = spans.stream()
                .filter(span -> span.parentSpanId() == 0)
                .findFirst()
                .orElseGet(spans::getFirst);
        long end = spans.stream().mapToLong(SpanRecord::endNs).max().orElse(0);
        return new Summary(
                traceId,
                first.name(),
                first.peer(),
                spans.getFirst().startNs(),
                end,
                spans.size(),
                peers().size(),
                spans.stream().anyMatch(SpanRecord::failed));
    }

    /** Returns the roots of the span tree. There are several if some parents are unknown. */
    public List<Node> roots() {
        Map<Long, SpanRecord> byId = new LinkedHashMap<>();
        spans.forEach(span -> byId.putIfAbsent(span.context().spanId(), span));
        Map<Long, Node> nodes = new LinkedHashMap<>();
        byId.forEach((id, span) -> {
            SpanRecord parent = byId.get(span.parentSpanId());
            long delayNs = parent == null ? 0 : span.startNs() - parent.startNs();
            nodes.put(id, new Node(span, delayNs, parent == null && span.parentSpanId() != 0, new ArrayList<>()));
        });
        List<Node> roots = new ArrayList<>();
        nodes.forEach((id, node) -> {
            Node parent = nodes.get(node.span().parentSpanId());
            // A span whose chain of parents forms a cycle is treated as a root.
            if (parent == null || descends(nodes, parent, id)) {
                roots.add(node);
            } else {
                parent.children().add(node);
            }
        });
        return roots;
    }

    private static boolean descends(Map<Long, Node> nodes, Node from, long id) {
        int steps = 0;
        for (Node at = from;
                at != null && steps <= nodes.size();
                at = nodes.get(at.span().parentSpanId())) {
            if (at.span().context().spanId() == id) {
                return true;
            }
            steps++;
        }
        return steps > nodes.size();
    }

    /**
     * Reports the duration of each hop between peers, from the start of a span to the start of its child on another
     * peer.
     */
    public void hops(LongConsumer eachNs) {
        Map<Long, SpanRecord> byId = new LinkedHashMap<>();
        spans.forEach(span -> byId.putIfAbsent(span.context().spanId(), span));
        for (SpanRecord span : spans) {
            SpanRecord parent = byId.get(span.parentSpanId());
            if (parent != null && !parent.peer().equals(span.peer())) {
                eachNs.accept(span.startNs() - parent.startNs());
            }
        }
    }
}
