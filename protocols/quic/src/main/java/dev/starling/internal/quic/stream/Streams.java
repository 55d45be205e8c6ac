package dev.starling.internal.quic.stream;

import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.TransportParameters.Numeric;
import dev.starling.internal.quic.wire.WireReader;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The streams of a connection. Control frames and retransmissions are sent first, and streams with new data take turns packet by packet.
 * libp2p has no unidirectional streams, so their limit is zero.
 */
public final class Streams {
    private static final int SERVER_BIT = 1;
    private static final int UNIDIRECTIONAL_BIT = 2;
    private static final int STREAM_BYTES = 768;
    private static final int GAP_BYTES = 32;

    /** The space that suffices for any control frame of a stream, and for a STREAM frame with some data. */
    private static final int FRAME_BYTES = 1 + 3 * WireWriter.VARINT_BYTES_MAX;

    final StreamLimits limits;
    final FlowControl flow;

    private final int localBit;
    private final Runnable wake;
    private final Map<Long, QuicStream> open = new LinkedHashMap<>(2);
    private final StreamQueue urgent = new StreamQueue(0);
    private final StreamQueue withNewData = new StreamQueue(1);
    private final StreamQueue changed = new StreamQueue(2);
    private final LimitFrame maxStreams;
    private final LimitFrame streamsBlocked = new LimitFrame(FrameType.STREAMS_BLOCKED_BIDI, -1);
    private long outboundLimit;
    private long outboundOpened;
    private long inboundOpened;
    private long inboundClosed;
    private long outboundSendLimit;
    private long inboundSendLimit;

    /** Creates the table, which calls {@code wake} when it may have something to send. */
    public Streams(
            boolean client,
            StreamLimits limits,
            ChunkPool.Account sendPool,
            ChunkPool.Account receivePool,
            Runnable wake) {
        this.limits = limits;
        this.wake = wake;
        localBit = client ? 0 : SERVER_BIT;
        flow = new FlowControl(limits.connectionBytes(), sendPool, receivePool);
        maxStreams = new LimitFrame(FrameType.MAX_STREAMS_BIDI, limits.inboundStreams());
    }

    public void onParameters(TransportParameters remote) {
        flow.onMaxData(remote.get(Numeric.INITIAL_MAX_DATA));
        outboundLimit = remote.get(Numeric.INITIAL_MAX_STREAMS_BIDI);
        outboundSendLimit = remote.get(Numeric.INITIAL_MAX_STREAM_DATA_BIDI_REMOTE);
        inboundSendLimit = remote.get(Numeric.INITIAL_MAX_STREAM_DATA_BIDI_LOCAL);
    }

    /** Opens a stream, or returns null at the remote peer's limit or at the local one. */
    public @Nullable QuicStream open(int outboundMax) {
        if (outboundOpened == outboundLimit) {
            if (streamsBlocked.value < outboundLimit) {
                streamsBlocked.raise(outboundLimit);
                wake.run();
            }
            return null;
        }
        long outbound = open.size() - (inboundOpened - inboundClosed);
        return outbound < outboundMax ? create(outboundOpened++ << 2 | localBit, outboundSendLimit) : null;
    }

    private QuicStream create(long id, long sendLimit) {
        QuicStream stream = new QuicStream(this, id, sendLimit);
        open.put(id, stream);
        return stream;
    }

    public @Nullable QuicStream pollChanged() {
        return changed.isEmpty() ? null : changed.removeFirst();
    }

    void signal(QuicStream stream) {
        changed.set(stream, !stream.closed);
    }

    /** Puts a stream into the queues that its state calls for, or forgets it. */
    void update(QuicStream stream) {
        schedule(stream);
        if (stream.closed) {
            changed.set(stream, false);
            if (stream.in.isDone()
                    && stream.out.isDone()
                    && open.remove(stream.id()) != null
                    && !isLocal(stream.id())) {
                inboundClosed++;
            }
        }
        wake.run();
    }

    private void schedule(QuicStream stream) {
        urgent.set(stream, stream.in.hasUrgentFrame() || stream.out.hasUrgentFrame());
        withNewData.set(stream, stream.out.hasNewData());
    }

    private boolean isLocal(long id) {
        return (id & SERVER_BIT) == localBit;
    }

    /** Fills a packet with pending frames. */
    public void write(WireWriter out, SentPacket packet) {
        flow.write(out, packet);
        maxStreams.offer(inboundClosed + limits.inboundStreams(), inboundOpened);
        maxStreams.write(out, packet);
        streamsBlocked.write(out, packet);
        while (!urgent.isEmpty() && out.remaining() >= FRAME_BYTES) {
            QuicStream stream = urgent.removeFirst();
            if (stream.in.hasUrgentFrame()) {
                stream.in.writeFrame(out, packet);
            } else if (stream.out.hasUrgentFrame()) {
                stream.out.writeFrame(out, packet);
            }
            schedule(stream);
        }
        while (!withNewData.isEmpty() && out.remaining() >= FRAME_BYTES && flow.sendCredit() > 0) {
            QuicStream stream = withNewData.removeFirst();
            stream.out.writeFrame(out, packet);
            schedule(stream);
        }
    }

    /** Reads the fields of a frame that concerns streams or flow control. */
    public void onFrame(int type, WireReader in) throws TransportException {
        switch (type) {
            case FrameType.MAX_DATA -> flow.onMaxData(in.varint());
            case FrameType.DATA_BLOCKED -> in.varint();
            case FrameType.MAX_STREAMS_BIDI -> outboundLimit = Math.max(outboundLimit, streamCount(in));
            case FrameType.MAX_STREAMS_UNI, FrameType.STREAMS_BLOCKED_BIDI, FrameType.STREAMS_BLOCKED_UNI ->
                streamCount(in);
            case FrameType.RESET_STREAM,
                    FrameType.STOP_SENDING,
                    FrameType.MAX_STREAM_DATA,
                    FrameType.STREAM_DATA_BLOCKED -> onControlFrame(type, in);
            default -> onStreamFrame(type, in);
        }
    }

    private static long streamCount(WireReader in) throws TransportException {
        long count = in.varint();
        if (count > TransportParameters.STREAMS_MAX) {
            throw TransportError.FRAME_ENCODING_ERROR.exception("a stream limit exceeds 2^60");
        }
        return count;
    }

    private void onControlFrame(int type, WireReader in) throws TransportException {
        long id = in.varint();
        long value = in.varint();
        long finalSize = type == FrameType.RESET_STREAM ? in.varint() : 0;
        QuicStream stream = find(id, type == FrameType.STOP_SENDING || type == FrameType.MAX_STREAM_DATA);
        if (stream == null) {
            return;
        }
        if (type == FrameType.RESET_STREAM) {
            stream.in.onReset(value, finalSize);
        } else if (type == FrameType.STOP_SENDING) {
            stream.out.onStopSending(value);
        } else if (type == FrameType.MAX_STREAM_DATA) {
            stream.out.onMaxStreamData(value);
        }
    }

    private void onStreamFrame(int type, WireReader in) throws TransportException {
        long id = in.varint();
        long offset = (type & FrameType.OFFSET_BIT) == 0 ? 0 : in.varint();
        long length = (type & FrameType.LENGTH_BIT) == 0 ? in.remaining() : in.varint();
        int from = in.skip(length);
        if (offset + length > WireWriter.VARINT_MAX) {
            throw TransportError.FRAME_ENCODING_ERROR.exception("a stream's offset exceeds 2^62 - 1");
        }
        QuicStream stream = find(id, false);
        if (stream != null) {
            stream.in.onData(offset, in.array(), from, (int) length, (type & FrameType.FIN_BIT) != 0);
        }
    }

    /** Returns the stream of a frame, or null if it has ended. A new inbound stream also opens those with lower IDs. */
    private @Nullable QuicStream find(long id, boolean forSendingPart) throws TransportException {
        long index = id >> 2;
        boolean unidirectional = (id & UNIDIRECTIONAL_BIT) != 0;
        if (isLocal(id)) {
            if (unidirectional || index >= outboundOpened) {
                throw TransportError.STREAM_STATE_ERROR.exception("stream " + id + " has not been opened");
            }
        } else if (unidirectional && forSendingPart) {
            throw TransportError.STREAM_STATE_ERROR.exception("stream " + id + " is receive-only");
        } else if (unidirectional || index >= maxStreams.value) {
            throw TransportError.STREAM_LIMIT_ERROR.exception("stream " + id + " exceeds the stream limit");
        } else {
            while (inboundOpened <= index) {
                changed.add(create(inboundOpened++ << 2 | (localBit ^ SERVER_BIT), inboundSendLimit));
            }
        }
        return open.get(id);
    }

    /** Releases all buffers, because the connection has ended. */
    public void discard() {
        for (QuicStream stream : List.copyOf(open.values())) {
            stream.out.reset(0);
            stream.close(0);
        }
        open.clear();
    }

    /** Estimates the memory of the streams beside their data. */
    public long overheadBytes() {
        return (long) open.size() * STREAM_BYTES + (long) flow.gaps * GAP_BYTES;
    }

    /** Returns whether the data and the FIN of every finished stream have been acknowledged. This visits every stream. */
    public boolean isDelivered() {
        return open.values().stream().allMatch(stream -> !stream.out.isFinished() || stream.out.isDone());
    }

    public int count() {
        return open.size();
    }

    /** Returns whether a stream has data that flow control permits it to send. */
    public boolean hasSendableData() {
        return !urgent.isEmpty() || (!withNewData.isEmpty() && flow.sendCredit() > 0);
    }

    public long unsentBytes() {
        return flow.unsentBytes;
    }

    public long sentBytes() {
        return flow.sentBytes;
    }

    public long unacknowledgedBytes() {
        return flow.retainedBytes;
    }
}
