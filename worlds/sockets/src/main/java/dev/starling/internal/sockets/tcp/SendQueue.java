package dev.starling.internal.sockets.tcp;

import dev.starling.internal.http.netty.SocketBuffers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.DefaultChannelPromise;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The unsent bytes of a link. Small writes share a pooled chunk. While the socket is not writable, a partial chunk is
 * held back and filled further, so many small flushes to a peer that does not read cost only their bytes and not a
 * chunk each.
 */
final class SendQueue implements ChannelFutureListener, Runnable {
    /** The size of a full chunk: a pool size class that fits a 65,537-byte Noise message and a WebSocket header. */
    static final int CHUNK_BYTES_MAX = 80 << 10;

    private static final int CHUNK_BYTES_MIN = 1024;

    private final TcpLink link;
    private final Channel channel;
    /** The space before a chunk's data for the link's frame header. */
    private final int headroom;

    private @Nullable ByteBuf tail;
    private int nextBytes = CHUNK_BYTES_MIN;
    /** The number of chunks that were passed to the channel and have not been sent. */
    private int inFlight;

    private int unflushed;
    private boolean tailWanted;
    private boolean finishing;
    private boolean drained;
    private long unreportedBytes;
    private boolean reportScheduled;

    SendQueue(TcpLink link, Channel channel, int headroom) {
        this.link = link;
        this.channel = channel;
        this.headroom = headroom;
    }

    /** The promise of one chunk, with its payload size and its size on the wire. */
    private static final class ChunkPromise extends DefaultChannelPromise {
        final int stream;
        final int wire;

        ChunkPromise(Channel channel, int stream, int wire) {
            super(channel);
            this.stream = stream;
            this.wire = wire;
        }
    }

    void write(ByteBuffer data) {
        if (finishing) {
            data.position(data.limit());
        }
        while (data.hasRemaining()) {
            ByteBuf to = tail(data.remaining());
            int excess = data.remaining() - to.maxWritableBytes();
            if (excess <= 0) {
                to.writeBytes(data);
            } else {
                int limit = data.limit();
                data.limit(limit - excess);
                to.writeBytes(data);
                data.limit(limit);
            }
            if (to.maxWritableBytes() == 0) {
                submit();
            }
        }
    }

    /** Sends a buffer as a chunk of its own, without copying it. */
    void writeUncopied(ByteBuffer data) {
        if (!finishing && data.hasRemaining()) {
            submit();
            submit(Unpooled.wrappedBuffer(data), data.remaining());
        }
        data.position(data.limit());
    }

    private ByteBuf tail(int wanted) {
        ByteBuf present = tail;
        if (present == null) {
            int bytes = Math.min(Math.max(wanted + headroom, nextBytes), CHUNK_BYTES_MAX);
            present = SocketBuffers.pool().directBuffer(bytes, CHUNK_BYTES_MAX);
            present.setIndex(headroom, headroom);
            tail = present;
        }
        return present;
    }

    /** Passes the current chunk to the channel, which sends it on the next flush. */
    private void submit() {
        ByteBuf chunk = tail;
        if (chunk == null) {
            return;
        }
        tail = null;
        tailWanted = false;
        int stream = chunk.readableBytes();
        // The next chunk is likely to have a similar size. If it is larger, it grows by copying.
        nextBytes = stream > CHUNK_BYTES_MAX / 2
                ? CHUNK_BYTES_MAX
                : Math.max(CHUNK_BYTES_MIN, Integer.highestOneBit(stream));
        link.frame(chunk);
        submit(chunk, stream);
    }

    private void submit(ByteBuf chunk, int stream) {
        inFlight++;
        unflushed++;
        ChunkPromise promise = new ChunkPromise(channel, stream, chunk.readableBytes());
        promise.addListener(this);
        channel.write(chunk, promise);
    }

    /** Sends a control frame after the complete chunks, and flushes it immediately. */
    void control(ByteBuf bytes) {
        submit(bytes, 0);
        flushSubmitted();
    }

    /** Tests whether the socket is currently not writable. */
    boolean isBlocked() {
        return inFlight > unflushed;
    }

    void flush() {
        if (tail != null) {
            if (isBlocked()) {
                tailWanted = true;
            } else {
                submit();
            }
        }
        if (unflushed > 0) {
            flushSubmitted();
        }
    }

    private void flushSubmitted() {
        unflushed = 0;
        channel.flush();
    }

    /** Sends the remaining data and {@code last}, and then calls {@link TcpLink#drained()}. */
    void finish(@Nullable ByteBuf last) {
        finishing = true;
        submit();
        if (last != null) {
            submit(last, 0);
        }
        flushSubmitted();
        if (inFlight == 0) {
            drained();
        }
    }

    private void drained() {
        if (!drained) {
            drained = true;
            link.drained();
        }
    }

    boolean isEmpty() {
        return tail == null && inFlight == 0;
    }

    boolean isFinishing() {
        return finishing;
    }

    @Override
    public void operationComplete(ChannelFuture future) {
        inFlight--;
        // If a write fails immediately, Netty may complete it before the flush has reset this count.
        unflushed = Math.min(unflushed, inFlight);
        if (!future.isSuccess()) {
            link.failed(future.cause());
            return;
        }
        ChunkPromise promise = (ChunkPromise) future;
        link.countSent(promise.wire);
        scheduleReport(promise.stream);
        if (inFlight == 0) {
            emptied();
        }
    }

    private void emptied() {
        if (tailWanted) {
            submit();
            flushSubmitted();
        } else if (finishing) {
            drained();
        } else {
            link.emptied();
        }
    }

    /** Reports sent bytes in a later task, because this may run within a call to the link. */
    private void scheduleReport(int bytes) {
        unreportedBytes += bytes;
        if (unreportedBytes > 0 && !reportScheduled) {
            reportScheduled = link.later(this);
        }
    }

    @Override
    public void run() {
        reportScheduled = false;
        reportSent();
    }

    /** Reports the sent bytes to the handler. */
    void reportSent() {
        while (unreportedBytes > 0) {
            int bytes = (int) Math.min(unreportedBytes, Integer.MAX_VALUE);
            unreportedBytes -= bytes;
            link.reportSent(bytes);
        }
    }

    /** Releases the current chunk. The channel releases the ones that it holds. */
    void release() {
        finishing = true;
        ByteBuf left = tail;
        if (left != null) {
            left.release();
            tail = null;
        }
    }
}
