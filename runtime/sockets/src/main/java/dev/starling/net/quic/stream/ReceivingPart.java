package dev.starling.net.quic.stream;

import dev.starling.peer.flow.QuicSettings;
import dev.starling.peer.flow.ReceiveWindow;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** The receiving part of a stream (RFC 9000 §3.2): the data that has left quiche, and the final size. */
public final class ReceivingPart {

    public final ReceiveWindow window;
    private final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>(2);
    private long received;
    private long finalSize = Long.MAX_VALUE;
    private int unread;
    private int discarded;

    public ReceivingPart(ReceiveWindow window) {
        this.window = window;
    }

    /** Takes ownership of received data, and returns false if the stream must be reset for it. */
    public boolean add(ByteBuf data, boolean wanted) {
        received += data.readableBytes();
        if (wanted && received <= finalSize) {
            unread += data.readableBytes();
            buffers.add(data);
        } else {
            discarded += data.readableBytes();
            data.release();
        }
        return received <= finalSize && discarded <= QuicSettings.UNWANTED_BYTES_MAX;
    }

    /** Records the final size from a notice or a FIN. */
    public void endsAt(long bytes) {
        finalSize = bytes < received ? finalSize : Math.min(finalSize, bytes);
    }

    public boolean hasEnded() {
        return received == finalSize;
    }

    public long receivedBytes() {
        return received;
    }

    /** Returns the received bytes that the application has not consumed. */
    public int unreadBytes() {
        return unread;
    }

    public void consume(int bytes) {
        unread -= bytes;
    }

    public void drainTo(Consumer<ByteBuffer> reader) {
        for (ByteBuf next = buffers.poll(); next != null; next = buffers.poll()) {
            reader.accept(next.nioBuffer());
            next.release();
        }
    }

    public void clear() {
        drainTo(unwanted -> {});
        unread = 0;
    }
}
