package dev.starling.net.quic;

import dev.starling.peer.flow.ReadGrace;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import org.jspecify.annotations.Nullable;

/** Decides when a connection that is going away may close. QUIC discards the data that is in flight at that time. */
final class GracefulClose {
    private final QuicChannel channel;
    private final QuicLink link;
    private final SendScheduler scheduler;
    private final ReadGrace grace = new ReadGrace();
    private @Nullable QuicStreamChannel probe;
    private long sentUpTo = -1;
    /** The count of received packets when everything up to {@link #sentUpTo} had been sent. */
    private long receivedBefore;

    GracefulClose(QuicChannel channel, QuicLink link, SendScheduler scheduler) {
        this.channel = channel;
        this.link = link;
        this.scheduler = scheduler;
    }

    /** Records a stream's state. A Starling peer still reads what it has received after the connection has closed. */
    void update(QuicStream stream, long nowNs) {
        grace.update(stream.number, scheduler.notices.isRemoteStarling() ? 0 : stream.unansweredBytes(), nowNs);
    }

    /** Tests whether to close now. The caller asks after its last write, after each burst, and at the deadline. */
    boolean isDue(boolean unused, long nowNs) {
        scheduler.notices.send(nowNs);
        boolean read = grace.isOver(nowNs);
        if (!unused || scheduler.waitingBytes > 0 || !scheduler.notices.isEmpty()) {
            return false;
        }
        boolean settled = scheduler.unconfirmedFins.isEmpty() && scheduler.quiescence.isSettled(nowNs);
        boolean due = (isAcknowledged() || settled) && read;
        if (!due) {
            link.markBlocked();
        }
        return due;
    }

    long deadlineNs() {
        return Math.min(grace.deadlineNs(), scheduler.quiescence.deadlineNs());
    }

    /**
     * Saves the wait for quiescence on a connection without losses. quiche does not report the bytes in flight, but a
     * stream's capacity equals the congestion window only if there are none. Nothing is sent on the probe stream.
     */
    private boolean isAcknowledged() {
        long writes = scheduler.handed() + scheduler.notices.batchesSent();
        QuicConnectionPathStats path = link.path().stats();
        QuicConnectionStats all = channel.isActive() ? channel.collectStats().getNow() : null;
        if (path == null || all == null || all.lost() > 0 || all.retrans() > 0 || all.pathsCount() > 1) {
            return false;
        }
        if (probe == null && channel.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0) {
            probe = channel.createStream(QuicStreamType.BIDIRECTIONAL, null).getNow();
        }
        long room = probe == null ? 0 : probe.bytesBeforeUnwritable();
        if (writes == sentUpTo) {
            return path.recv() > receivedBefore && room == path.cwnd();
        }
        if (scheduler.hasSentAll(room)) {
            sentUpTo = writes;
            receivedBefore = path.recv();
        }
        return false;
    }
}
