package dev.starling.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.tables.RateTable;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** The {@link Pace} of each endpoint that is sent much. A few messages need none, and cost no ping. */
public final class Paces {
    /** So many go at once before an endpoint gets a pace. */
    static final int FEW = 16;

    /** What is known of a path is old after so long without a ping. */
    private static final long IDLE_NS = 5_000_000_000L;

    /** A ping that is due. */
    public record Due(Endpoint to, Pace.Mark mark) {}

    private final ToLongFunction<Endpoint> roundTripNs;
    private final RateTable<Endpoint> few;
    // The order of its entries decides nothing. Each has had more than a few datagrams lately, so the rate in all
    // bounds their number.
    private final Map<Endpoint, Pace> paces = new HashMap<>(0);
    private final SequencedSet<Endpoint> due = new LinkedHashSet<>(0);

    /** @param roundTripNs of the heartbeats to an endpoint; 0 where there were none */
    public Paces(ToLongFunction<Endpoint> roundTripNs, int endpoints) {
        this.roundTripNs = roundTripNs;
        few = new RateTable<>(1, Pace.SLOWEST_NS, FEW, endpoints);
    }

    /** Whether a datagram of this class may go now; counts it if so. */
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

    /** When the next one may go to an endpoint that has been refused one. */
    long nextNs(Endpoint to) {
        Pace pace = paces.get(to);
        return pace == null ? 0 : pace.nextNs();
    }

    /** The next ping to be sent, at once and as a control packet; null when none is due. */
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
