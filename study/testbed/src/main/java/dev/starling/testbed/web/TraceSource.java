package dev.starling.testbed.web;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Supplies the distributed traces of a testbed. It is called from any thread. */
public interface TraceSource {
    /**
     * Returns the most recent traces, newest first.
     *
     * @param search a prefix or substring of the name or ID; empty for all traces
     */
    List<Trace> traces(String search, int most);

    /** Returns all spans of one trace, each parent before its children. */
    Optional<List<Span>> spans(String id);

    /** Returns a trace's name for a list, which may add the peers, as in "PING 0 → 18". */
    default String title(Trace trace) {
        return trace.name();
    }

    /**
     * The summary of a trace.
     *
     * @param peers the number of distinct peers involved
     */
    record Trace(String id, String name, long startNs, long durationNs, int spans, int peers) {}

    /**
     * An operation of a peer, or the transit of a message to it.
     *
     * @param parent the ID of the parent span, or an empty string for the root
     * @param failed whether it ended in an error
     */
    record Span(
            String id,
            String parent,
            String name,
            int peer,
            long startNs,
            long durationNs,
            boolean failed,
            Map<String, String> attributes) {}
}
