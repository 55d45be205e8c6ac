package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.libp2p.liveness.Timing.BACKOFF_MAX_NS;
import static dev.starling.internal.libp2p.liveness.Timing.HEARTBEAT_NS;
import static dev.starling.internal.libp2p.liveness.Timing.REDIAL_NS;
import static dev.starling.internal.libp2p.liveness.Timing.SHORT_OUTAGE_NS;

import java.util.Set;

/** A reason to be connected to a peer. */
public enum Need {
    /** A silent connection needs a second one. The machine has this need by itself. */
    REPLACEMENT(0, REDIAL_NS, 3 * SHORT_OUTAGE_NS, 0),
    RESERVATION(HEARTBEAT_NS / 5, HEARTBEAT_NS, BACKOFF_MAX_NS / 10, 0),
    CONTACT(HEARTBEAT_NS, HEARTBEAT_NS, BACKOFF_MAX_NS / 2, 0),
    DATAGRAMS(0, REDIAL_NS, SHORT_OUTAGE_NS - 2 * HEARTBEAT_NS, 2 * HEARTBEAT_NS),
    /** A resumable stream that this host has opened. A circuit with a limit does not meet this need. */
    OPENED_STREAM(SHORT_OUTAGE_NS / 2, 3 * SHORT_OUTAGE_NS / 2, 3 * SHORT_OUTAGE_NS / 2, REDIAL_NS),
    /** The other end of such a stream, which dials only to announce itself to an opener that has backed off. */
    ACCEPTED_STREAM(0, 0, 0, HEARTBEAT_NS),
    /** The peer is a relay through which another peer is needed. */
    RELAY(0, 0, 0, REDIAL_NS);

    /** The needs for which data waits, so that all connections are tested and the known routes are dialed. */
    static final Set<Need> POLLING = Set.of(DATAGRAMS, OPENED_STREAM, ACCEPTED_STREAM, RELAY);

    /** The longest wait between the loss of a connection and the first search. */
    final long searchDelayNs;
    /** The bounds of the interval between searches, or 0 if there are none. */
    final long searchMinNs;

    final long searchMaxNs;
    /** The shortest interval between dials of the known routes, or 0 if there are none. */
    final long pollNs;

    Need(long searchDelayNs, long searchMinNs, long searchMaxNs, long pollNs) {
        this.searchDelayNs = searchDelayNs;
        this.searchMinNs = searchMinNs;
        this.searchMaxNs = searchMaxNs;
        this.pollNs = pollNs;
    }
}
