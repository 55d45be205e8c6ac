package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.Problem;
import dev.starling.internal.host.problems.TimedProblem;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Logs lost and refused relay reservations. A relay that the application has configured, also as a bootstrap peer, is a problem of its
 * own. Other relays come and go, so they are reported only if no reservation is left. Runs on the host's event loop.
 */
final class ReservationProblems {
    /** Long enough for three attempts, so that a relay may restart unnoticed. */
    private static final long GRACE_NS = 10 * SECOND;

    /** A bootstrap name may resolve to ever new relays. Further ones count as not configured. */
    private static final int CONFIGURED_MAX = 64;

    private final ProtocolHost host;
    private final Set<PeerId> held = new HashSet<>();
    private final Map<PeerId, Entry> configured = new LinkedHashMap<>();
    private final Entry others;

    private final class Entry {
        final TimedProblem problem;
        String failure = "";
        boolean everHeld;

        Entry(Supplier<String> recovery) {
            problem = new TimedProblem(
                    host.eventLoop(), new Problem(InternalHost.of(host).problems(), GRACE_NS, this::warning, recovery));
        }

        private String warning() {
            return failure
                    + (held.isEmpty() ? "; no other reservation is held, so peers can connect only directly" : "");
        }
    }

    ReservationProblems(ProtocolHost host) {
        this.host = host;
        others = new Entry(() -> "a relay reservation is held again");
    }

    private Entry entryOf(PeerId relay, boolean named) {
        if ((named || host.isBootstrapPeer(relay)) && configured.size() < CONFIGURED_MAX) {
            configured.computeIfAbsent(relay, id -> new Entry(() -> "the relay " + id + " has granted a reservation"));
        }
        return configured.getOrDefault(relay, others);
    }

    void granted(PeerId relay, boolean named) {
        held.add(relay);
        Entry entry = entryOf(relay, named);
        entry.everHeld = true;
        entry.problem.update(false);
        others.problem.update(false);
    }

    /** Records that a reservation has ended or a request has failed. */
    void failed(PeerId relay, boolean named, String cause) {
        boolean wasHeld = held.remove(relay);
        Entry entry = entryOf(relay, named);
        if (entry != others) {
            entry.failure = describe(relay, entry.everHeld, cause);
            entry.problem.update(true);
        } else if (wasHeld && held.isEmpty()) {
            entry.failure = describe(relay, true, cause);
            entry.problem.update(true);
        }
    }

    private static String describe(PeerId relay, boolean lost, String cause) {
        return (lost
                        ? "the reservation at the relay " + relay + " was lost"
                        : "the relay " + relay + " grants no reservation")
                + " (" + cause + ")";
    }

    /** Forgets a reservation that is no longer wanted. */
    void released(PeerId relay) {
        held.remove(relay);
        Entry entry = configured.remove(relay);
        if (entry != null) {
            entry.problem.cancel();
        }
    }

    void cancel() {
        configured.values().forEach(entry -> entry.problem.cancel());
        others.problem.cancel();
    }
}
