package dev.starling.internal.srp.sending;

import dev.starling.core.Endpoint;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The {@link CongestionController} of each endpoint with heavy traffic. An endpoint that gets only a few messages needs no controller
 * and no pings.
 */
public final class CongestionControllers {
    /** The number of datagrams that may be sent in a burst before an endpoint gets a controller. */
    static final int INITIAL_BURST = 16;

    /** The time after its last ping at which a controller is discarded, because no pong can update it any more. */
    private static final long IDLE_NS = SrpTiming.PONG_TIMEOUT_NS;

    /** A ping that is due. */
    public record DuePing(Endpoint to, CongestionController.Mark mark) {}

    private final ToLongFunction<Endpoint> roundTripNs;
    private final RateTable<Endpoint> initialBursts;
    // The iteration order does not matter. Each entry has had more than a few recent datagrams, so the total send rate
    // bounds the size.
    private final Map<Endpoint, CongestionController> controllers = new HashMap<>(0);
    private final SequencedSet<Endpoint> due = new LinkedHashSet<>(0);

    /**
     * Creates an empty table.
     *
     * @param roundTripNs returns the heartbeat RTT of an endpoint, or 0 if it is unknown
     */
    public CongestionControllers(ToLongFunction<Endpoint> roundTripNs, int endpoints) {
        this.roundTripNs = roundTripNs;
        initialBursts = new RateTable<>(1, SrpTiming.SEND_INTERVAL_MAX_NS, INITIAL_BURST, endpoints);
    }

    /** Returns whether a datagram of this class may be sent now, and counts it if so. */
    boolean take(Endpoint to, SendClass sendClass, long nowNs) {
        CongestionController controller = controllers.get(to);
        if (controller == null) {
            if (!sendClass.isPaced() || initialBursts.take(to, 1, nowNs)) {
                return true;
            }
            controller = new CongestionController(roundTripNs.applyAsLong(to), nowNs);
            controllers.put(to, controller);
        }
        if (sendClass.isPaced() && !controller.take(nowNs)) {
            return false;
        }
        controller.sent();
        if (sendClass.isPaced() && controller.needsPing()) {
            due.add(to);
        }
        return true;
    }

    /** Returns the time at which the next datagram may be sent to an endpoint for which one was refused. */
    long nextNs(Endpoint to) {
        CongestionController controller = controllers.get(to);
        return controller == null ? 0 : controller.nextNs();
    }

    /**
     * Returns the next due ping, which the caller must send immediately as a control packet, or null if no ping is due.
     */
    public @Nullable DuePing nextPing(long nowNs) {
        while (!due.isEmpty()) {
            Endpoint to = due.removeFirst();
            CongestionController controller = controllers.get(to);
            if (controller != null) {
                return new DuePing(to, controller.onPingSent(nowNs));
            }
        }
        return null;
    }

    void remove(Endpoint to) {
        controllers.remove(to);
    }

    void expire(long nowNs) {
        initialBursts.expire(nowNs);
        if (!controllers.isEmpty()) {
            controllers.values().removeIf(controller -> nowNs - controller.lastPingNs() >= IDLE_NS);
        }
    }
}
