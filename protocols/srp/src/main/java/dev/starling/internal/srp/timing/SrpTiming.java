package dev.starling.internal.srp.timing;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;

/**
 * The times of the protocol that depend on each other. The first seven are assumptions about the network. The others derive from them, or
 * are chosen within the bounds that the static initializer asserts.
 *
 * <p>A time that constrains no other component is a constant of its own class. The times that a user can set are in {@link SrpConfig}, and
 * those for which ids are remembered derive from {@code PacketLifetime}.
 */
public final class SrpTiming {
    // Assumptions

    /** The time in which feeders usually deliver a new packet to all peers. */
    public static final long SPREAD_NS = 400 * MS;

    /** The time in which a neighbour usually responds to a summary or to a request for symbols. */
    public static final long RESPONSE_NS = 600 * MS;

    /** The time for which a packet that was sent to a neighbour may be in flight. */
    public static final long IN_FLIGHT_NS = SECOND;

    /** The time after which a pong is overdue. */
    public static final long PONG_OVERDUE_NS = 2 * SECOND;

    /** The time after which no pong is accepted for a ping. */
    public static final long PONG_TIMEOUT_NS = 5 * SECOND;

    /** The longest gap between two packets that a neighbour pushes after one comparison. */
    public static final long PUSH_GAP_NS = 300 * MS;

    /** The longest gap between two fragments of a unicast or a response, which nobody repairs. */
    public static final long FRAGMENT_GAP_NS = 10 * SECOND;

    // Connections (§4, §6)

    /** The shortest interval at which the connected peers are checked, and the interval with the default tick. */
    public static final long PEER_CHECK_NS = SECOND;

    /** The time after which an unanswered heartbeat is repeated at the next check. */
    public static final long HEARTBEAT_RETRY_NS = 1500 * MS;

    /** The shortest interval between two address challenges to one endpoint. */
    public static final long CHALLENGE_INTERVAL_NS = 500 * MS;

    /** The silence after which a peer's new endpoint replaces the old one, which can thus miss one heartbeat. */
    public static final long MIGRATION_SILENCE_NS = 2 * HEARTBEAT_RETRY_NS;

    /** The time for which a new endpoint outlasts the silence and the following check, in case that check is late. */
    public static final long MIGRATION_MARGIN_NS = 6 * SECOND;

    /** The longest interval between two datagrams of a congested sender, so that a silent path is always retried. */
    public static final long SEND_INTERVAL_MAX_NS = 100 * MS;

    // Introductions (§22)

    /** The delay between the first two requests of a search for members. Later delays are longer. */
    public static final long SEARCH_RETRY_NS = SECOND;

    /** The time before an introducer repeats a pair for a search. It leaves a margin for the jitter of the repeated request. */
    public static final long REINTRODUCTION_NS = SEARCH_RETRY_NS - SEARCH_RETRY_NS / 10;

    // Multicast (§9)

    /** The time in which each feeder must deliver a watched packet. */
    public static final long FEEDER_WATCH_NS = 900 * MS;

    /** The number of ticks for which a message's id counts as seen, because copies may still be spreading. */
    public static final int MESSAGE_SEEN_TICKS = 6;

    /** The longest time for an id in the short partition of the seen packets. */
    public static final long SEEN_SHORT_NS = 90 * SECOND;

    /** The longest time for an id in the middle partition of the seen packets. */
    public static final long SEEN_MIDDLE_NS = 1800 * SECOND;

    // Repair (§8, §18, §19)

    /** The delay before a push. Differences are found in the order of their ids, and collecting them lets the oldest go first. */
    public static final long PUSH_DELAY_NS = 20 * MS;

    /**
     * The age below which the receiver of a pushed packet relays it. Its feeders have missed the packet, so the peers that it feeds may lack
     * it too.
     */
    public static final long RELAYED_PUSH_AGE_NS = 3 * SECOND;

    /** The time after which a push counts as lost, and may be repeated once without a backoff. */
    public static final long PUSH_LOST_NS = 2 * IN_FLIGHT_NS;

    /** The time for which a peer that catches up defers other neighbours, while it waits for the first packets of its source. */
    public static final long SOURCE_TIMEOUT_NS = SECOND;

    /** The shortest interval between two choices of a source. */
    public static final long SOURCE_INTERVAL_NS = 4 * SECOND;

    /** The interval between the comparisons of an inquiry for a key rotation. */
    public static final long INQUIRY_ROUND_NS = 250 * MS;

    /** The time without a new packet after which an inquiry ends, because reference peers and full caches give no clear result. */
    public static final long INQUIRY_QUIET_NS = 4 * SECOND;

    // The compiler inlines the constants, so only SrpTimingTest initializes this class.
    static {
        long tickNs = SrpConfig.DEFAULT.timers().keepalive();
        long comparisonPeriodNs = SrpConfig.DEFAULT.repair().activePeriod();
        long firstPushNs = RESPONSE_NS + PUSH_DELAY_NS;

        require(RESPONSE_NS < PONG_OVERDUE_NS, "a usual response must not be overdue");
        require(PONG_OVERDUE_NS < PONG_TIMEOUT_NS, "a pong that is merely overdue must still be accepted");
        require(RESPONSE_NS < HEARTBEAT_RETRY_NS, "a heartbeat must not be repeated before its pong is due");
        require(
                CHALLENGE_INTERVAL_NS + RESPONSE_NS < PONG_OVERDUE_NS,
                "a deferred JOIN must outlast the wait for a challenge and for its pong");
        require(SPREAD_NS < FEEDER_WATCH_NS, "a feeder must not be blamed for a packet that is still spreading");
        require(
                2 * tickNs <= SEEN_SHORT_NS && SEEN_SHORT_NS < MESSAGE_SEEN_TICKS * tickNs,
                "the ids of control packets, which last up to two ticks, must not share a partition with those of messages");
        require(
                MESSAGE_SEEN_TICKS * tickNs <= SEEN_MIDDLE_NS,
                "the ids of spreading messages must not share a partition with those that prevent replays");

        require(SEND_INTERVAL_MAX_NS < PUSH_GAP_NS, "a congested push must not look as if it had ended");
        require(
                SPREAD_NS + comparisonPeriodNs + firstPushNs < RELAYED_PUSH_AGE_NS,
                "the first comparison that finds a missed packet must make it spread again");
        require(firstPushNs < SOURCE_TIMEOUT_NS, "a source must have the time to begin its push");
        require(SOURCE_TIMEOUT_NS < SOURCE_INTERVAL_NS, "silent sources must not defer the other neighbours forever");
        require(
                PUSH_LOST_NS + INQUIRY_ROUND_NS + firstPushNs < INQUIRY_QUIET_NS,
                "an inquiry must outlast one lost push of a key rotation");
    }

    private SrpTiming() {}

    private static void require(boolean holds, String relation) {
        if (!holds) {
            throw new AssertionError(relation);
        }
    }
}
