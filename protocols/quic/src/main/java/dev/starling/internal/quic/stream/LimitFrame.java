package dev.starling.internal.quic.stream;

import dev.starling.internal.quic.recovery.FrameOwner;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.WireWriter;

/** A frame that announces one increasing value for the connection, such as MAX_DATA. Only the latest value is retransmitted. */
final class LimitFrame implements FrameOwner {
    long value;

    private final int type;
    private boolean pending;

    LimitFrame(int type, long value) {
        this.type = type;
        this.value = value;
    }

    void raise(long limit) {
        if (limit > value) {
            value = limit;
            pending = true;
        }
    }

    /** Raises the limit if that adds at least a third to the remote peer's unused credit. Updates are thus rare until credit is short. */
    void offer(long limit, long used) {
        if (3 * (limit - value) >= value - used) {
            raise(limit);
        }
    }

    void write(WireWriter out, SentPacket packet) {
        if (pending && out.remaining() > WireWriter.VARINT_BYTES_MAX) {
            out.u8(type).varint(value);
            packet.add(this, type, value, 0);
            pending = false;
        }
    }

    @Override
    public void onLost(int frameType, long limit, int length) {
        pending |= limit == value;
    }
}
