package dev.starling.internal.quic.stream;

import dev.starling.internal.quic.wire.RangeSet;
import dev.starling.internal.quic.wire.WireWriter;
import java.nio.ByteBuffer;

/** The outgoing bytes of a stream, which are retained until they and all earlier ones are acknowledged. */
final class SendBuffer {
    long written;
    long sent;

    private final ChunkedBuffer bytes;
    private final RangeSet acked = new RangeSet();
    private final RangeSet lost = new RangeSet();

    SendBuffer(ChunkPool.Account pool) {
        bytes = new ChunkedBuffer(pool);
    }

    void write(ByteBuffer data) {
        long offset = written;
        written += data.remaining();
        bytes.put(offset, data);
    }

    /** Returns the number of sent bytes that are retained. */
    long retainedBytes() {
        return sent - acked.prefix();
    }

    boolean hasLost() {
        return !lost.isEmpty();
    }

    /** Returns the start of the range to send next. Lost data precedes new data. */
    long nextOffset() {
        return hasLost() ? lost.start(0) : sent;
    }

    long nextLength() {
        return hasLost() ? lost.end(0) - lost.start(0) : written - sent;
    }

    /** Copies the first bytes of the next range into a packet. */
    void send(WireWriter out, int length) {
        long offset = nextOffset();
        bytes.copyTo(out, offset, length);
        if (hasLost()) {
            lost.remove(offset, offset + length);
        } else {
            sent += length;
        }
    }

    void onAcked(long offset, int length) {
        acked.add(offset, offset + length);
        lost.remove(offset, offset + length);
        bytes.retain(acked.prefix(), written);
    }

    void onLost(long offset, int length) {
        long end = offset + length;
        lost.add(offset, end);
        for (int range = acked.firstEndingAfter(offset); range < acked.size() && acked.start(range) < end; range++) {
            lost.remove(acked.start(range), acked.end(range));
        }
    }

    /** Drops the unsent bytes, and treats the others as acknowledged. */
    void discard() {
        written = sent;
        acked.add(0, sent);
        lost.clear();
        bytes.retain(sent, sent);
    }
}
