package dev.starling.peer.flow;

import java.util.Collections;
import java.util.SortedMap;

/** A link whose transport measures its path. */
public interface MeasuredLink {
    /** Returns the values of {@link dev.starling.peer.Connection#counters}. May be called from any thread. */
    SortedMap<String, Long> counters();

    /** Returns the written bytes that wait, or 0 if only the peer's readers hold them back. Runs on the link's event loop. */
    int backlogBytes();

    /** Returns the counters of any link. */
    static SortedMap<String, Long> countersOf(Object link) {
        return link instanceof MeasuredLink measured ? measured.counters() : Collections.emptySortedMap();
    }
}
