package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

/** The time constants of liveness. The first five are chosen, and all other times derive from them or from a measured round trip. */
public final class Timing {
    /** The time that one lost packet costs: TCP's shortest retransmission timeout of 200 ms, and a margin. */
    public static final long RETRANSMISSION_NS = 250 * MS;

    /** The interval of the heartbeats of resumable streams, and the shortest between two probes that get no response. */
    public static final long HEARTBEAT_NS = SECOND;

    /** The longest outage that counts as short. It covers a change of the Wi-Fi network. */
    public static final long SHORT_OUTAGE_NS = 10 * SECOND;

    /** The default silence after which a host behind a NAT probes its relay. Some NATs forget a mapping after 30 s. */
    public static final long KEEP_ALIVE_NS = 20 * SECOND;

    /** The longest backoff. */
    static final long BACKOFF_MAX_NS = 600 * SECOND;

    /** The number of round trips after which a response is overdue. */
    static final int ROUND_TRIPS = 3;

    /** The silence after which a connection with heartbeats is probed. */
    public static final long HEARTBEAT_LATE_NS = HEARTBEAT_NS + RETRANSMISSION_NS;

    /** The shortest interval between two dials, in which the first one can repeat a lost packet. */
    static final long REDIAL_NS = 2 * RETRANSMISSION_NS;

    /** The time over which the rate of a backlogged connection is measured. */
    public static final long SAMPLE_NS = 2 * HEARTBEAT_NS;

    /** The time in which a dial succeeds although one of its packets is lost. */
    public static final long DIAL_NS = 3 * HEARTBEAT_NS;

    /** The silence after which a process that does not know a connection counts as restarted, and not as a second one with that identity. */
    static final long RESTART_NS = DIAL_NS;

    /** The time that a trial may take if its connection has to beat a stalled one. */
    static final long TRIAL_MAX_NS = SHORT_OUTAGE_NS / 2;

    /** The first interval between two trials with one peer. */
    static final long TRIAL_INTERVAL_NS = 3 * SHORT_OUTAGE_NS;

    static final long LONG_AGO = Long.MIN_VALUE / 2;

    static {
        require(HEARTBEAT_LATE_NS < SAMPLE_NS, "a sample must outlast the detection of an outage, which discards it");
        require(RESTART_NS > HEARTBEAT_LATE_NS + 2 * RETRANSMISSION_NS, "a lost heartbeat must not count as a restart");
        require(
                2 * SAMPLE_NS + DIAL_NS + 2 * HEARTBEAT_NS < SHORT_OUTAGE_NS,
                "leaving a slow path must take no longer than a short outage");
        require(4 * REDIAL_NS < DIAL_NS, "several redials must overlap one that has lost a packet");
        require(TRIAL_INTERVAL_NS >= 6 * TRIAL_MAX_NS, "trials must take a small part of a link's time");
        require(KEEP_ALIVE_NS >= SHORT_OUTAGE_NS && KEEP_ALIVE_NS < BACKOFF_MAX_NS, "an idle host must be quiet");
    }

    private Timing() {}

    private static void require(boolean holds, String relation) {
        if (!holds) {
            throw new AssertionError(relation);
        }
    }

    /** Returns the time in which a trial must deliver its bytes. Slow start takes some of its round trips. */
    public static long trialNs(long leastNs, long roundTripNs) {
        return Math.max(leastNs, Math.min(4L * ROUND_TRIPS * roundTripNs, TRIAL_MAX_NS));
    }
}
