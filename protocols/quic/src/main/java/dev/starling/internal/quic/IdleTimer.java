package dev.starling.internal.quic;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.internal.quic.wire.TransportParameters;

/** The idle timeout of a connection, and the keep-alives that defer it (RFC 9000 §10.1). */
final class IdleTimer {
    /**
     * After this many packets in quick succession, a client pings as soon as they cease. Its NAT may have lost the mapping, and the
     * server learns the new address only from the client's next packet.
     */
    private static final int BUSY_PACKETS = 32;

    private static final long BUSY_SILENCE_NS = SECOND;

    private final boolean client;
    private final boolean keepAlive;
    private long timeoutNs;
    private long restartedNs;
    private boolean sentSinceReceiving;
    private long keepAliveNs = Env.NEVER;
    private long busyPackets;

    IdleTimer(QuicConfig config, boolean client, long nowNs) {
        this.client = client;
        keepAlive = config.keepAlive;
        timeoutNs = config.idleTimeoutNs;
        restartedNs = nowNs;
    }

    void onParameters(TransportParameters remote) {
        long remoteMs = remote.get(TransportParameters.Numeric.MAX_IDLE_TIMEOUT);
        if (remoteMs > 0 && remoteMs < timeoutNs / MS) {
            timeoutNs = remoteMs * MS;
        }
    }

    void onReceived(long nowNs) {
        busyPackets = nowNs - restartedNs < BUSY_SILENCE_NS ? busyPackets + 1 : 0;
        restartedNs = nowNs;
        sentSinceReceiving = false;
        if (keepAlive) {
            // The server waits longer, so that usually only the client pings.
            long silenceNs = client ? timeoutNs / 2 : 2 * timeoutNs / 3;
            keepAliveNs =
                    nowNs + (client && busyPackets >= BUSY_PACKETS ? Math.min(silenceNs, BUSY_SILENCE_NS) : silenceNs);
        }
    }

    void onAckElicitingSent(long nowNs) {
        if (!sentSinceReceiving) {
            sentSinceReceiving = true;
            restartedNs = nowNs;
        }
    }

    /** Returns whether a PING is due. It does not restart the timer, so that keep-alives do not prolong a dead connection. */
    boolean pollKeepAlive(long nowNs) {
        if (nowNs < keepAliveNs) {
            return false;
        }
        keepAliveNs = Env.NEVER;
        busyPackets = 0;
        sentSinceReceiving = true;
        return true;
    }

    long timeoutAtNs(long probeTimeoutNs) {
        return restartedNs + Math.max(timeoutNs, 3 * probeTimeoutNs);
    }

    long deadlineNs(long probeTimeoutNs) {
        return Math.min(keepAliveNs, timeoutAtNs(probeTimeoutNs));
    }
}
