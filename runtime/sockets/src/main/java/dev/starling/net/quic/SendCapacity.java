package dev.starling.net.quic;

import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicConnectionStats;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Estimates how much data a connection can send immediately. quiche accepts and buffers more than that, but may drop a
 * FIN that waits in its buffer. While FINs are waiting, the capacity of one packet is therefore reserved for them.
 */
final class SendCapacity {
    private static final int RESERVED_BYTES = QuicCodecs.PACKET_BYTES;
    /** The maximum size of a packet that carries only a FIN. */
    static final int FIN_BYTES = 64;

    private final QuicChannel channel;
    private final ActivePath path;
    /** The total number of bytes passed to quiche. */
    private long submitted;

    private long submittedAtReport;
    /** The count of sent bytes up to which the congestion window allows sending. */
    private long free;

    private long measured;

    private int burst;
    private long received;
    private boolean trusting;

    SendCapacity(QuicChannel channel, ActivePath path) {
        this.path = path;
        this.channel = channel;
    }

    void addSubmitted(int bytes) {
        submitted += bytes;
    }

    long submittedBytes() {
        return submitted;
    }

    /**
     * Returns the capacity of one stream. It is negative if only the reserve for FINs is left.
     *
     * @param reported the capacity that quiche reported after the stream's last write or after the last received packet
     * @param writtenAt the value of {@link #submitted} after that write
     * @param bursts the number of input bursts so far
     * @param reserving whether FINs are waiting; a permanent reserve would keep quiche from filling the path and so from
     *     growing its window
     */
    long of(long reported, long writtenAt, int bursts, boolean reserving) {
        if (bursts != burst) {
            burst = bursts;
            QuicConnectionStats now = stats();
            if (now != null && now.recv() != received) {
                received = now.recv();
                trusting = false;
                submittedAtReport = submitted;
            }
        }
        return trusting || !reserving
                ? reported
                : reported - (submitted - Math.max(submittedAtReport, writtenAt)) - RESERVED_BYTES;
    }

    /** Trusts the reported capacity, regardless of later writes, until the next packet arrives. */
    void trustReport() {
        trusting = true;
        free = Long.MAX_VALUE / 2;
        QuicConnectionPathStats now = path.stats();
        if (now != null) {
            measured = now.recv();
        }
    }

    /**
     * Measures the capacity. It is called after a packet has arrived and before anything is sent, when quiche's report
     * is exact.
     */
    void measure(LongSupplier probe) {
        QuicConnectionPathStats now = path.stats();
        if (now != null && now.recv() != measured) {
            measured = now.recv();
            long reported = probe.getAsLong();
            // While quiche sends probes, it accepts any amount.
            free = reported > now.cwnd() ? 0 : reported + now.sentBytes();
        }
    }

    /** Tests whether a FIN would be sent immediately. */
    boolean fitsFin() {
        QuicConnectionPathStats now = path.stats();
        return now != null && free - now.sentBytes() >= FIN_BYTES;
    }

    /**
     * Tests whether quiche has no queued data. With queued data it reports less than two packets of capacity, and while
     * it sends probes it accepts any amount.
     *
     * @param reported the capacity reported after the last received packet
     * @param sentSince an upper bound on the bytes sent since that packet
     */
    boolean hasSentAll(long reported, long sentSince) {
        QuicConnectionPathStats now = path.stats();
        return now != null && reported <= now.cwnd() && reported - sentSince >= 2 * QuicCodecs.PACKET_BYTES;
    }

    /** Returns the number of lost packets, each of which has been or will be retransmitted. */
    long lostPackets() {
        QuicConnectionPathStats now = path.stats();
        return now == null ? 0 : now.lost();
    }

    private @Nullable QuicConnectionStats stats() {
        return channel.isActive() ? channel.collectStats().getNow() : null;
    }
}
