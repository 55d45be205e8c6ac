package dev.starling.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.tables.RateTable;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Pace} of each endpoint with heavy traffic. An endpoint that gets only a few messages needs no controller
 * and no pings.
 */
public final class Paces {
    /** The number of datagrams that may be sent in a burst before an endpoint gets a controller. */
    static final int FEW = 16;

    /** The time without a ping after which a controller is discarded as stale. */
    private static final long IDLE_NS = 5_000_000_000L;

    /** A ping that is due. */
    public record Due(Endpoint to, Pace.Mark mark) {}

    private final ToLongFunction<Endpoint> roundTripNs;
    private final RateTable<Endpoint> few;
    // The iteration order does not matter. Each entry has had more than a few recent datagrams, so the total send rate
    // bounds the size.
    private final Map<Endpoint, Pace> paces = new HashMap<>(0);
    private final SequencedSet<Endpoint> due = new LinkedHashSet<>(0);

    /**
     * Creates an empty table.
     *
     * @param roundTripNs returns the heartbeat RTT of an endpoint, or 0 if it is unknown
     */
    public Paces(ToLongFunction<Endpoint> roundTripNs, int endpoints) {
        this.roundTripNs = roundTripNs;
        few = new RateTable<>(1, Pace.SLOWEST_NS, FEW, endpoints);
    }

    /** Returns whether a datagram of this class may be sent now, and counts it if so. */
    boolean take(Endpoint to, SendClass as, long nowNs) {
        Pace pace = paces.get(to);
        if (pace == null) {
            if (!as.isPaced() || few.take(to, 1, nowNs)) {
                return true;
            }
            pace = new Pace(roundTripNs.applyAsLong(to), nowNs);
            paces.put(to, pace);
        }
        if (as.isPaced() && !pace.take(nowNs)) {
            return false;
        }
        pace.sent();
        if (as.isPaced() && pace.wantsAnswer()) {
            due.add(to);
        }
        return true;
    }

    /** Returns the time at which the next datagram may be sent to an endpoint for which one was refused. */
    long nextNs(Endpoint to) {
        Pace pace = paces.get(to);
        return pace == null ? 0 : pace.nextNs();
    }

    /**
     * Returns the next due ping, which the caller must send immediately as a control packet, or null if no ping is due.
     */
    public @Nullable Due nextPing(long nowNs) {
        while (!due.isEmpty()) {
            Endpoint to = due.removeFirst();
            Pace pace = paces.get(to);
            if (pace != null) {
                return new Due(to, pace.ask(nowNs));
            }
        }
        return null;
    }

    void forget(Endpoint to) {
        paces.remove(to);
    }

    void expire(long nowNs) {
        few.expire(nowNs);
        if (!paces.isEmpty()) {
            paces.values().removeIf(pace -> nowNs - pace.askedNs() >= IDLE_NS);
        }
    }
}
