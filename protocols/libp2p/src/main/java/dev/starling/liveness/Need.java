package dev.starling.liveness;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import java.util.Set;

/** A reason to be connected to a peer. */
public enum Need {
    /** A silent connection needs a second one. The machine has this need by itself. */
    REPLACEMENT(0, 500 * MS, 30 * SECOND, 0),
    RESERVATION(200 * MS, SECOND, 60 * SECOND, 0),
    CONTACT(SECOND, SECOND, 300 * SECOND, 0),
    DATAGRAMS(0, 500 * MS, 8 * SECOND, 2 * SECOND),
    /** A resumable stream that this host has opened. A circuit with a limit does not meet this need. */
    OPENED_STREAM(5 * SECOND, 15 * SECOND, 15 * SECOND, 500 * MS),
    /** The other end of such a stream, which dials only to announce itself to an opener that has backed off. */
    ACCEPTED_STREAM(0, 0, 0, SECOND),
    /** The peer is a relay through which another peer is needed. */
    RELAY(0, 0, 0, 500 * MS);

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
