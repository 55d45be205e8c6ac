package dev.starling.internal.quic.stream;

import dev.starling.internal.quic.recovery.FrameOwner;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.WireWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The receiving part of a stream (RFC 9000 §3.2). Reading returns credit to the connection, but only {@link #raiseLimit} gives credit to
 * the stream. A driver can therefore move all data to its readers' buffers, where a stalled reader blocks only its own stream.
 */
public final class ReceivingPart {
    private static final long UNKNOWN = -1;

    final ReceiveBuffer buffer;

    private final QuicStream stream;
    private final FlowControl flow;
    private final FrameOwner frames = new Frames();
    private long limit;
    private long highest;
    private long finalSize = UNKNOWN;
    private long resetCode = QuicStream.NO_CODE;
    private long stopCode = QuicStream.NO_CODE;

    /** Whether a frame must be sent. That is STOP_SENDING after {@link #stop}, and otherwise MAX_STREAM_DATA. */
    private boolean pending;

    ReceivingPart(QuicStream stream, FlowControl flow, long limit) {
        this.stream = stream;
        this.flow = flow;
        this.limit = limit;
        buffer = new ReceiveBuffer(flow.receivePool);
    }

    /** Returns the next bytes, or null if none are available. They are valid until the endpoint receives another datagram. */
    public @Nullable ByteBuffer read() {
        ByteBuffer data = buffer.read();
        if (data != null) {
            flow.onRead(data.remaining());
            stream.update();
        }
        return data;
    }

    /** Lets the remote peer send up to an offset. Each increase costs a frame. */
    public void raiseLimit(long offset) {
        if (offset > limit && !isDiscarding()) {
            limit = WireWriter.requireVarint(offset);
            pending = true;
            stream.update();
        }
    }

    /** Discards all present and future data, and asks the remote peer to stop sending. */
    public void stop(long code) {
        if (!isDiscarding() && !isFinished()) {
            stopCode = WireWriter.requireVarint(code);
            pending = true;
            discard();
        }
    }

    /** Returns whether all data up to the FIN has been read. */
    public boolean isFinished() {
        return isDone() && !isDiscarding();
    }

    /** Returns the code with which the remote peer has reset this part, or {@link QuicStream#NO_CODE}. */
    public long resetCode() {
        return resetCode;
    }

    boolean isDone() {
        return buffer.position == finalSize;
    }

    private boolean isDiscarding() {
        return resetCode != QuicStream.NO_CODE || stopCode != QuicStream.NO_CODE;
    }

    void onData(long offset, byte[] data, int from, int length, boolean fin) throws TransportException {
        account(offset + length, fin);
        if (isDiscarding()) {
            discard();
            return;
        }
        flow.gaps -= buffer.gaps();
        buffer.put(offset, data, from, length);
        flow.gaps += buffer.gaps();
        if (buffer.contiguousEnd() >= offset) {
            stream.signal();
        }
    }

    /** Handles RESET_STREAM. If all data and the FIN have arrived, they are still delivered. */
    void onReset(long code, long size) throws TransportException {
        boolean complete = buffer.contiguousEnd() == finalSize;
        account(size, true);
        if (!complete) {
            resetCode = code;
            stream.signal();
            discard();
        }
    }

    private void account(long end, boolean last) throws TransportException {
        if ((finalSize != UNKNOWN && end > finalSize) || (last && end < highest)) {
            throw TransportError.FINAL_SIZE_ERROR.exception(
                    "a frame contradicts the final size of stream " + stream.id());
        }
        if (end > limit) {
            throw TransportError.FLOW_CONTROL_ERROR.exception("the data exceeds the limit of stream " + stream.id());
        }
        flow.onReceived(Math.max(0, end - highest));
        highest = Math.max(highest, end);
        if (last) {
            finalSize = end;
        }
    }

    private void discard() {
        flow.gaps -= buffer.gaps();
        flow.onRead(highest - buffer.position);
        buffer.skipTo(highest);
        stream.update();
    }

    boolean hasUrgentFrame() {
        return pending && finalSize == UNKNOWN;
    }

    void writeFrame(WireWriter out, SentPacket packet) {
        int type = isDiscarding() ? FrameType.STOP_SENDING : FrameType.MAX_STREAM_DATA;
        out.u8(type).varint(stream.id()).varint(isDiscarding() ? stopCode : limit);
        packet.add(frames, type, limit, 0);
        pending = false;
    }

    private final class Frames implements FrameOwner {
        @Override
        public void onLost(int type, long value, int length) {
            pending |= value == limit;
            stream.update();
        }
    }
}
