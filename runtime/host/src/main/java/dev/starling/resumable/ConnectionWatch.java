package dev.starling.resumable;

import static dev.starling.util.Nanos.MS;
import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peer.protocol.Traffic;
import dev.starling.ping.PingResponder;
import dev.starling.resume.CarrierLayer;
import java.util.List;

/**
 * Detects that nothing arrives on one connection although something is expected. A false alarm costs only a dial, because a resumable
 * stream leaves its connection only when another one has responded. Runs on the host's event loop.
 */
final class ConnectionWatch {
    private static final long HEARTBEAT_NS = SECOND;

    /** The time for a response beyond the connection's probe timeout, which allows for one retransmission. */
    private static final long RESPONSE_NS = 250 * MS;

    /** The probe timeout of a connection whose round-trip time is unknown or very long. */
    private static final long PROBE_TIMEOUT_MAX_NS = SECOND;

    final HostConnection connection;
    private final Traffic traffic;
    private long receiveCount;
    private long heardNs;
    private long deadlineNs = Env.NEVER;
    private long heartbeatNs;
    private long pingNs;
    private boolean silent;
    /** The time of the last round in which the connection was of interest. */
    private long usedNs;

    ConnectionWatch(HostConnection connection, long nowNs) {
        this.connection = connection;
        traffic = connection.activityMonitor();
        receiveCount = traffic.receiveCount();
        heardNs = nowNs;
        heartbeatNs = nowNs + HEARTBEAT_NS;
        pingNs = nowNs;
        usedNs = nowNs;
    }

    /** Updates the verdict, and returns whether a silent connection has received data again. */
    boolean update(long nowNs) {
        boolean wasSilent = silent;
        if (traffic.receiveCount() != receiveCount) {
            receiveCount = traffic.receiveCount();
            heardNs = nowNs;
            deadlineNs = Env.NEVER;
            silent = false;
        } else if (nowNs >= deadlineNs) {
            markSilent();
        }
        return wasSilent && !silent;
    }

    void markSilent() {
        silent = true;
        traffic.silent(true);
    }

    boolean isSilent() {
        return silent;
    }

    boolean isUsable() {
        return connection.isOpen() && !silent;
    }

    /** Returns whether a heartbeat is overdue, so that the alternatives should be tested. */
    boolean isLate(long nowNs) {
        return nowNs - heardNs > HEARTBEAT_NS + RESPONSE_NS;
    }

    /** Returns whether this watch is no longer needed. A verdict of silence is retained. */
    boolean isObsolete(long nowNs) {
        return !connection.isOpen() && usedNs != nowNs || (!silent && nowNs - usedNs > HEARTBEAT_NS + RESPONSE_NS);
    }

    /**
     * Expects the heartbeats of a connection that carries streams.
     *
     * @param slackNs extra time, for a path that has caused false alarms
     * @return whether a heartbeat of this side is due
     */
    boolean expectHeartbeats(long nowNs, long slackNs) {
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
        if (deadlineNs == Env.NEVER) {
            deadlineNs = nowNs + extraNs + RESPONSE_NS + Math.min(traffic.probeTimeoutNs(0), PROBE_TIMEOUT_MAX_NS);
        }
    }

    /** Tests an idle connection, at most once per heartbeat. Every libp2p peer responds to the proposal of a protocol. */
    void test(long nowNs) {
        usedNs = nowNs;
        if (nowNs >= pingNs && deadlineNs == Env.NEVER && isUsable()) {
            pingNs = nowNs + HEARTBEAT_NS;
            expectResponse(nowNs);
            connection.loop().execute(() -> {
                OpenedStream stream =
                        connection.open(List.of(PingResponder.PROTOCOL), StreamUse.of(new CarrierLayer()));
                stream.finish();
            });
        }
    }
}
