package dev.starling.peer;

import dev.starling.encoding.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The result of a graceful shutdown, such as {@link Peer#drain}. Instances are immutable and thread-safe.
 *
 * @param cutOff the work that was aborted because it had not finished in time, oldest first
 * @param undeliveredBytes the bytes that were written to streams but not delivered before the peer closed
 */
public record DrainReport(List<CutOff> cutOff, long undeliveredBytes) {
    /** The report of a shutdown that has lost nothing. */
    public static final DrainReport CLEAN = new DrainReport(List.of(), 0);

    /**
     * One aborted stream, request or message.
     *
     * @param protocol the protocol id of a stream, or the name of other work. It is {@code unconfirmed delivery} for a connection
     *     whose last data was sent, but not acknowledged in time, and {@code asynchronous operation} for such an operation
     *     that has no open stream. Unconfirmed data is a {@code group message}, {@code topic message}, {@code document edit} or
     *     {@code DHT record}
     * @param remote the other peer, if there is one and it is known
     * @param outbound whether the local side began the work
     */
    public record CutOff(String protocol, Optional<PeerId> remote, boolean outbound) {}

    /** Creates a report with a copy of the list. */
    public DrainReport {
        cutOff = List.copyOf(cutOff);
    }

    /** Returns whether all work has finished and all data was delivered. */
    public boolean isClean() {
        return cutOff.isEmpty() && undeliveredBytes == 0;
    }

    /** Returns a report of both shutdowns. */
    public DrainReport plus(DrainReport other) {
        List<CutOff> both = new ArrayList<>(cutOff);
        both.addAll(other.cutOff);
        return new DrainReport(both, undeliveredBytes + other.undeliveredBytes);
    }

    /** Returns a summary for a log, such as "cut off 3 unfinished operations: /add/1.0.0 (2), /http/1.1 (1)". */
    @Override
    public String toString() {
        List<String> parts = new ArrayList<>();
        if (!cutOff.isEmpty()) {
            Map<String, Integer> counts = new TreeMap<>();
            cutOff.forEach(work -> counts.merge(work.protocol(), 1, Integer::sum));
            List<String> kinds = new ArrayList<>();
            counts.forEach((protocol, count) -> kinds.add(protocol + " (" + count + ")"));
            parts.add("cut off " + cutOff.size() + " unfinished operation" + (cutOff.size() == 1 ? "" : "s") + ": "
                    + String.join(", ", kinds));
        }
        if (undeliveredBytes > 0) {
            parts.add(undeliveredBytes + " bytes were not delivered");
        }
        return parts.isEmpty() ? "nothing was cut off" : String.join("; ", parts);
    }
}
