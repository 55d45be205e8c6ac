package dev.starling.internal.quic.stream;

import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.WireWriter;

/** The totals of all streams of a connection, and the limits on them (RFC 9000 §4.1). */
final class FlowControl {
    /** The limit for gaps in received data (RFC 9000 §21.7). Loss reaches it only if it hits every other packet of 20 MB. */
    private static final int GAPS_MAX = 8192;

    /** The sent data that a connection may retain however short of memory its endpoint is. */
    private static final int SCARCE_RETAINED_BYTES = 64 << 10;

    final ChunkPool.Account sendPool;
    final ChunkPool.Account receivePool;
    long unsentBytes;
    long sentBytes;
    long retainedBytes;
    int gaps;

    private final int windowBytes;
    private final LimitFrame maxData;
    private final LimitFrame dataBlocked = new LimitFrame(FrameType.DATA_BLOCKED, -1);
    private long sendLimit;
    private long receivedBytes;
    private long readBytes;

    FlowControl(int windowBytes, ChunkPool.Account sendPool, ChunkPool.Account receivePool) {
        this.windowBytes = windowBytes;
        this.sendPool = sendPool;
        this.receivePool = receivePool;
        maxData = new LimitFrame(FrameType.MAX_DATA, windowBytes);
    }

    void onMaxData(long limit) {
        sendLimit = Math.max(sendLimit, limit);
    }

    /** Returns how much new data may be sent. Without the local limit, a receiver could pin any amount by never acknowledging one byte. */
    long sendCredit() {
        long retainedMax = sendPool.isScarce()
                ? Math.min(windowBytes, Math.max(SCARCE_RETAINED_BYTES, sendPool.fairShareBytes()))
                : windowBytes;
        return Math.max(0, Math.min(sendLimit - sentBytes, retainedMax - retainedBytes));
    }

    void onSent(long bytes) {
        unsentBytes -= bytes;
        sentBytes += bytes;
        retainedBytes += bytes;
    }

    /** Accounts for the increase of a stream's highest offset. */
    void onReceived(long bytes) throws TransportException {
        if (bytes > maxData.value - receivedBytes) {
            throw TransportError.FLOW_CONTROL_ERROR.exception("the data exceeds the connection's limit");
        }
        if (gaps > GAPS_MAX) {
            throw TransportError.INTERNAL_ERROR.exception("the received data has too many gaps");
        }
        receivedBytes += bytes;
    }

    void onRead(long bytes) {
        readBytes += bytes;
    }

    void write(WireWriter out, SentPacket packet) {
        maxData.offer(readBytes + windowBytes, receivedBytes);
        maxData.write(out, packet);
        if (unsentBytes > 0 && sentBytes == sendLimit) {
            dataBlocked.raise(sendLimit);
            dataBlocked.write(out, packet);
        }
    }
}
