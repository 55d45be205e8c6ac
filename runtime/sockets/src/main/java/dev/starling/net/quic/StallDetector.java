package dev.starling.net.quic;

import dev.starling.core.Env;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/**
 * Detects that stalled readers have closed the connection's window, which a sender that ignores {@link StreamLimits} can cause. quiche does not
 * report that window. The evidence is a new stream whose protocol negotiation gets no response, while packets arrive but no stream receives data.
 * Confined to the connection's event loop.
 */
final class StallDetector {
    private static final long STALL_NS = 3_000_000_000L;
    /** The least time for a reset to take effect before the next one. */
    private static final long RETRY_NS = 200_000_000L;

    private final ActivePath path;
    private long deadlineNs = Env.NEVER;
    private long packetsBefore;
    private boolean progress;

    StallDetector(ActivePath path) {
        this.path = path;
    }

    long deadlineNs() {
        return deadlineNs;
    }

    void dataReceived() {
        progress = true;
    }

    /** Starts a period of observation unless one without data is running. */
    void streamOpened(long nowNs) {
        if (deadlineNs == Env.NEVER || progress) {
            watchUntil(nowNs + STALL_NS);
        }
    }

    /** Returns the stream to reset, if any. The one that has received most is likely to have the largest window. */
    Optional<QuicStream> poll(Collection<QuicStream> streams, long nowNs) {
        if (nowNs < deadlineNs) {
            return Optional.empty();
        }
        deadlineNs = Env.NEVER;
        QuicConnectionPathStats stats = path.stats();
        if (stats == null
                || streams.stream()
                        .noneMatch(stream -> stream.isOurs()
                                && stream.sentBytes() > 0
                                && stream.received == 0
                                && !stream.hasRemoteEnded())) {
            return Optional.empty();
        }
        Optional<QuicStream> blocking = progress || stats.recv() == packetsBefore
                ? Optional.empty()
                : streams.stream()
                        .filter(QuicStream::exceedsWindow)
                        .max(Comparator.comparingLong(stream -> stream.received));
        watchUntil(nowNs + (blocking.isPresent() ? Math.max(RETRY_NS, 3 * stats.rtt()) : STALL_NS));
        return blocking;
    }

    private void watchUntil(long timeNs) {
        QuicConnectionPathStats stats = path.stats();
        packetsBefore = stats == null ? 0 : stats.recv();
        progress = false;
        deadlineNs = timeNs;
    }
}
