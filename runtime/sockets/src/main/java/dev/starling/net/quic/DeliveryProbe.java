package dev.starling.net.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import org.jspecify.annotations.Nullable;

/**
 * Lets a connection without losses close as soon as its last packet is acknowledged. quiche does not report the bytes in
 * flight, but a stream's capacity equals the congestion window only if there are none. The probe is a stream on which
 * nothing is sent. Where this proves nothing, {@link QuiescenceDetector} decides after a timeout.
 */
final class DeliveryProbe {
    private final QuicChannel channel;
    private final QuicLink link;
    private final SendCapacity capacity;
    private @Nullable QuicStreamChannel probe;
    private long sentUpTo = -1;
    /** The count of received packets when everything up to {@link #sentUpTo} had been sent. */
    private long receivedBefore;

    DeliveryProbe(QuicChannel channel, QuicLink link, SendCapacity capacity) {
        this.channel = channel;
        this.link = link;
        this.capacity = capacity;
    }

    /**
     * Tests whether everything has been acknowledged. The caller asks after its last write and after each burst.
     *
     * @param writes a number that grows with every write to the connection
     */
    boolean isDelivered(long writes) {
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
        if (capacity.hasSentAll(room, link.sentSinceReceived())) {
            sentUpTo = writes;
            receivedBefore = path.recv();
        }
        return false;
    }
}
