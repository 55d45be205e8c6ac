package dev.starling.internal.quic.stream;

import dev.starling.internal.quic.recovery.FrameOwner;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.WireWriter;
import java.nio.ByteBuffer;

/** The sending part of a stream (RFC 9000 §3.1). */
public final class SendingPart {
    private final QuicStream stream;
    private final FlowControl flow;
    private final SendBuffer buffer;
    private final FrameOwner frames = new Frames();
    private long limit;
    private long blockedAt = -1;
    private long resetCode = QuicStream.NO_CODE;
    private long stopCode = QuicStream.NO_CODE;
    private boolean finished;

    /** Whether the frame that ends this part must be sent. That is RESET_STREAM after a reset, and otherwise the FIN. */
    private boolean endPending;

    private boolean endAcked;

    SendingPart(QuicStream stream, FlowControl flow, long limit) {
        this.stream = stream;
        this.flow = flow;
        this.limit = limit;
        buffer = new SendBuffer(flow.sendPool);
    }

    /** Returns how many bytes {@link #write} accepts. */
    public int writableBytes() {
        return (int) (stream.streams.limits.unsentBytes() - (buffer.written - buffer.sent));
    }

    /** Copies the remaining bytes, or discards them if this part has been reset. */
    public void write(ByteBuffer data) {
        if (finished || data.remaining() > writableBytes()) {
            throw new IllegalStateException("stream " + stream.id() + " is finished, or its send buffer is full");
        }
        if (isReset()) {
            data.position(data.limit());
            return;
        }
        flow.unsentBytes += data.remaining();
        buffer.write(data);
        stream.update();
    }

    /** Sends a FIN after the written data. */
    public void finish() {
        endPending |= !finished && !isReset();
        finished = true;
        stream.update();
    }

    /** Abandons the data and sends RESET_STREAM, unless everything has been acknowledged. */
    public void reset(long code) {
        if (isReset() || isDone()) {
            return;
        }
        resetCode = WireWriter.requireVarint(code);
        endPending = true;
        endAcked = false;
        flow.unsentBytes -= buffer.written - buffer.sent;
        flow.retainedBytes -= buffer.retainedBytes();
        buffer.discard();
        stream.update();
    }

    public long sentBytes() {
        return buffer.sent;
    }

    public boolean isFinished() {
        return finished;
    }

    /** Returns whether the remote peer has acknowledged all data and the FIN, or the reset. */
    public boolean isDone() {
        return endAcked && buffer.retainedBytes() == 0;
    }

    /** Returns the code of the STOP_SENDING frame that has reset this part, or {@link QuicStream#NO_CODE}. */
    public long stopCode() {
        return stopCode;
    }

    private boolean isReset() {
        return resetCode != QuicStream.NO_CODE;
    }

    void onMaxStreamData(long value) {
        limit = Math.max(limit, value);
        stream.update();
    }

    void onStopSending(long code) {
        if (!isReset() && !isDone()) {
            stopCode = code;
            stream.signal();
            reset(code);
        }
    }

    boolean hasNewData() {
        return buffer.sent < Math.min(buffer.written, limit);
    }

    /** Returns whether a frame is pending that needs no flow control credit. */
    boolean hasUrgentFrame() {
        return buffer.hasLost() || (endPending && buffer.sent == buffer.written) || isNewlyBlocked();
    }

    private boolean isNewlyBlocked() {
        return buffer.sent == limit && buffer.written > limit && blockedAt < limit;
    }

    /** Writes one frame, given that {@link #hasUrgentFrame} is true or that new data has credit. */
    void writeFrame(WireWriter out, SentPacket packet) {
        if (isReset()) {
            out.u8(FrameType.RESET_STREAM).varint(stream.id()).varint(resetCode).varint(buffer.sent);
            packet.add(frames, FrameType.RESET_STREAM, 0, 0);
            endPending = false;
        } else if (isNewlyBlocked()) {
            out.u8(FrameType.STREAM_DATA_BLOCKED).varint(stream.id()).varint(limit);
            packet.add(frames, FrameType.STREAM_DATA_BLOCKED, limit, 0);
            blockedAt = limit;
        } else {
            writeData(out, packet);
        }
    }

    private void writeData(WireWriter out, SentPacket packet) {
        long offset = buffer.nextOffset();
        boolean fresh = !buffer.hasLost();
        long available = fresh
                ? Math.min(buffer.nextLength(), Math.min(limit - offset, flow.sendCredit()))
                : buffer.nextLength();
        int type = FrameType.STREAM;
        int typeOffset = out.reserve(1);
        out.varint(stream.id());
        if (offset > 0) {
            type |= FrameType.OFFSET_BIT;
            out.varint(offset);
        }
        int length = out.remaining();
        if (available < length) {
            type |= FrameType.LENGTH_BIT;
            length = (int) Math.min(available, length - WireWriter.varintBytes(available));
            out.varint(length);
        }
        if (finished && offset + length == buffer.written) {
            type |= FrameType.FIN_BIT;
            endPending = false;
        }
        out.numberAt(typeOffset, 1, type);
        buffer.send(out, length);
        packet.add(frames, type, offset, length);
        if (fresh) {
            flow.onSent(length);
            stream.signal();
        }
    }

    private final class Frames implements FrameOwner {
        @Override
        public void onAcked(int type, long offset, int length) {
            if (FrameType.isStream(type)) {
                flow.retainedBytes -= buffer.retainedBytes();
                buffer.onAcked(offset, length);
                flow.retainedBytes += buffer.retainedBytes();
            }
            if (isEnd(type)) {
                endAcked = true;
                endPending = false;
            }
            if (isDone()) {
                stream.signal();
                stream.update();
            }
        }

        @Override
        public void onLost(int type, long value, int length) {
            if (FrameType.isStream(type)) {
                buffer.onLost(value, length);
            } else if (type == FrameType.STREAM_DATA_BLOCKED && value == limit) {
                blockedAt = -1;
            }
            endPending |= isEnd(type) && !endAcked;
            stream.update();
        }

        private boolean isEnd(int type) {
            return isReset()
                    ? type == FrameType.RESET_STREAM
                    : FrameType.isStream(type) && (type & FrameType.FIN_BIT) != 0;
        }
    }
}
