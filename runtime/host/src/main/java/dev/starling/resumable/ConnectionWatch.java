package dev.starling.resumable;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Traffic;
import dev.starling.ping.PingResponder;
import dev.starling.resume.CarrierLayer;
import dev.starling.util.CloseCode;
import java.util.List;

/**
 * Detects that nothing arrives on one connection although something is expected. A false alarm costs only a dial, because a resumable
 * stream leaves its connection only when another one has responded. Runs on the host's event loop.
 */
final class ConnectionWatch {
    private static final long HEARTBEAT_NS = SECOND;

    /** The time for a response beyond the connection's probe timeout, which allows for one retransmission. */
    private static final long RESPONSE_NS = 250 * MS;

    /** The probe timeout of a connection whose round-trip time is unknown. */
    private static final long FIRST_PROBE_TIMEOUT_NS = 500 * MS;

    /** The longest probe timeout, because a measured round trip may have included an outage. */
    private static final long PROBE_TIMEOUT_MAX_NS = 2 * SECOND;

    /** The number of rounds with little data after which the queue of a path counts as empty. */
    private static final int DRAINED_ROUNDS = 3;

    final HostConnection connection;
    private final Traffic traffic;
    private long receiveCount;
    private long heardNs;
    private long gapNs;
    private long deadlineNs = Env.NEVER;
    private long heartbeatNs;
    private long testNs;
    private boolean silent;
    /** Whether bulk data has revoked a verdict of silence whose test is still unanswered. */
    private boolean revoked;

    private long dataNs;
    private int roundsSinceBulk;
    /** The time of the last round in which the connection was of interest. */
    private long usedNs;
    /** The time of the last round in which the connection carried a stream. */
    private long carryingNs = Long.MIN_VALUE;

    // The connection's event loop reports the result of a test in the following fields.
    private volatile boolean testing;
    private volatile boolean echoed;

    ConnectionWatch(HostConnection connection, long nowNs) {
        this.connection = connection;
        traffic = connection.activityMonitor();
        receiveCount = traffic.receiveCount();
        heardNs = nowNs;
        heartbeatNs = nowNs + HEARTBEAT_NS;
        testNs = nowNs;
        usedNs = nowNs;
    }

    /** Updates the verdict at the start of a round. */
    void update(long nowNs) {
        gapNs = 0;
        revoked &= testing;
        if (traffic.receiveCount() != receiveCount) {
            receiveCount = traffic.receiveCount();
            gapNs = nowNs - heardNs;
            heardNs = nowNs;
            deadlineNs = Env.NEVER;
        }
        if (silent && echoed) {
            silent = false;
            deadlineNs = Env.NEVER;
        } else if (silent || nowNs >= deadlineNs) {
            markSilent(nowNs);
        }
    }

    /**
     * Records that bulk data has arrived in this round. It revokes a verdict of silence, because the response to a test would wait
     * behind all that data.
     *
     * @return the time for which nothing had arrived before
     */
    long onBulkData(long nowNs) {
        revoked |= silent;
        silent = false;
        dataNs = nowNs;
        roundsSinceBulk = 0;
        return gapNs;
    }

    /**
     * Records that a little data has arrived in this round. If that continues without a response to the test, the bulk data was only the
     * backlog of an outage, and the opposite direction is still in its backoff.
     */
    void onSparseData(long nowNs) {
        if (revoked && nowNs != dataNs && ++roundsSinceBulk >= DRAINED_ROUNDS) {
            markSilent(nowNs);
        }
        dataNs = nowNs;
    }

    /** A few bytes do not revoke this verdict, because after an outage one direction may work while the other is still in its backoff. */
    private void markSilent(long nowNs) {
        if (!silent) {
            silent = true;
            echoed = false;
            traffic.silent(true);
        }
        if (!testing && nowNs >= testNs && connection.isOpen()) {
            sendTest(nowNs);
        }
    }

    boolean isSilent() {
        return silent;
    }

    boolean isUsable() {
        return connection.isOpen() && !silent;
    }

    boolean carriesStreams(long nowNs) {
        return carryingNs == nowNs;
    }

    /** Returns whether a heartbeat is overdue, so that the alternatives should be tested. */
    boolean isLate(long nowNs, long slackNs) {
        return nowNs - heardNs > HEARTBEAT_NS + RESPONSE_NS + slackNs;
    }

    /** Returns whether this watch is no longer needed. A verdict of silence is retained. */
    boolean isObsolete(long nowNs) {
        return (!connection.isOpen() && usedNs != nowNs) || (!silent && nowNs - usedNs > HEARTBEAT_NS + RESPONSE_NS);
    }

    /**
     * Expects the heartbeats of a connection that carries streams.
     *
     * @param slackNs extra time, for a slow path
     * @return whether a heartbeat of this side is due
     */
    boolean expectHeartbeats(long nowNs, long slackNs) {
        carryingNs = nowNs;
        expect(nowNs, HEARTBEAT_NS + RESPONSE_NS + slackNs);
        // The host's own probes would fire after each heartbeat. They resume when the connection falls silent.
        traffic.muteUntil(silent ? nowNs : nowNs + HEARTBEAT_NS);
        boolean due = nowNs >= heartbeatNs;
        heartbeatNs = due ? nowNs + HEARTBEAT_NS : heartbeatNs;
        return due;
    }

    /** Expects a response to something that has been sent. */
    void expectResponse(long nowNs) {
        expect(nowNs, 0);
    }

    private void expect(long nowNs, long extraNs) {
        usedNs = nowNs;
        long probeNs = traffic.hasRoundTripTime()
                ? Math.min(traffic.probeTimeoutNs(0), PROBE_TIMEOUT_MAX_NS)
                : FIRST_PROBE_TIMEOUT_NS;
        deadlineNs = Math.min(deadlineNs, nowNs + extraNs + RESPONSE_NS + probeNs);
    }

    /** Tests the connection, at most once per heartbeat. */
    void test(long nowNs) {
        usedNs = nowNs;
        if (!testing && nowNs >= testNs && isUsable()) {
            sendTest(nowNs);
        }
        // Data that was queued during a suspension says nothing about the path, so the deadline is renewed until the
        // response.
        if (testing) {
            expectResponse(nowNs);
        }
    }

    /** Opens and finishes a ping stream, to which every libp2p peer responds. */
    private void sendTest(long nowNs) {
        testing = true;
        testNs = nowNs + HEARTBEAT_NS;
        StreamUse<Boolean> use = new StreamUse<>(new CarrierLayer(), (code, reason) -> {
            echoed = code.equals(StreamUse.DONE) || CloseCode.REFUSED.is(code);
            long rttNs = connection.loop().nowNs() - nowNs;
            if (echoed && rttNs < SECOND) {
                traffic.recordRoundTrip(rttNs);
            }
            testing = false;
        });
        connection
                .loop()
                .execute(() ->
                        connection.open(List.of(PingResponder.PROTOCOL), use).finish());
    }
}
