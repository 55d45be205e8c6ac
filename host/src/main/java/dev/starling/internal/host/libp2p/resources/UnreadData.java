package dev.starling.internal.host.libp2p.resources;

import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.libp2p.stream.ReceiveBuffer;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The received data of an application's stream, with its memory and its flow control. Guarded by the stream's lock. */
public final class UnreadData {
    /** Consumed bytes are reported in batches, because a window update is sent only after half a window (128 KiB). */
    private static final int REPORT_BYTES = 64 << 10;

    public final ReceiveBuffer buffer = new ReceiveBuffer();
    private final ByteBudget.Backlog backlog;
    /** Null until the stream is open. */
    private @Nullable StreamMemory memory;

    private int unreported;
    private long readBytes;

    public UnreadData(ByteBudget.Backlog backlog) {
        this.backlog = backlog;
    }

    public void bind(StreamMemory reserved) {
        memory = reserved;
    }

    public int size() {
        return buffer.size();
    }

    public long readBytes() {
        return readBytes;
    }

    /** Appends a piece that was copied from the data, or else all the data. Returns the result of {@link #reserve}. */
    public boolean add(ReceiveBuffer.@Nullable Piece copied, ByteBuffer data) {
        if (copied == null) {
            buffer.put(data);
        } else {
            buffer.add(copied);
        }
        backlog.update(size());
        return reserve();
    }

    /** Reserves memory for the buffered data, and returns false if a limit is reached. */
    public boolean reserve() {
        return Objects.requireNonNull(memory).reserve(size());
    }

    /** Returns the kind of scope whose limit was reached. The connection's event loop needs no lock for this. */
    public String refusingScope() {
        return Objects.requireNonNull(memory).refusingScope();
    }

    /** Counts bytes that were taken from the buffer, and returns whether to report them to the multiplexer now. */
    public boolean onRead(int bytes) {
        readBytes += bytes;
        backlog.update(size());
        if (size() == 0) {
            releaseMemory();
        }
        boolean before = unreported >= REPORT_BYTES;
        unreported += bytes;
        return !before && unreported >= REPORT_BYTES;
    }

    public boolean hasUnreported() {
        return unreported > 0;
    }

    public int takeUnreported() {
        int bytes = unreported;
        unreported = 0;
        return bytes;
    }

    /** @param consumed whether the data counts as consumed, so that the sender can continue */
    public void discard(boolean consumed) {
        unreported += consumed ? size() : 0;
        buffer.clear();
        releaseMemory();
        closeBacklog();
    }

    public void releaseMemory() {
        if (memory != null) {
            memory.release();
        }
    }

    /** The caller needs no lock. */
    public void closeBacklog() {
        backlog.close();
    }
}
