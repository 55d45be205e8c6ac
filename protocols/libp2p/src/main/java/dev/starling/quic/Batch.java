package dev.starling.quic;

import dev.starling.core.Endpoint;
import dev.starling.quic.wire.Space;
import dev.starling.quic.wire.WireWriter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The buffer in which datagrams are assembled and encrypted. Consecutive ones of equal size and destination reach the driver together. */
final class Batch {
    /** With datagrams of the maximum size, these fit into one UDP payload. */
    static final int DATAGRAMS_MAX = 44;

    private final QuicEndpoint.Driver driver;
    private final WireWriter out = new WireWriter(DATAGRAMS_MAX * QuicConfig.SEND_BYTES_MAX);
    private final List<PacketBuilder> builders =
            Space.ALL.stream().map(space -> new PacketBuilder(space, out)).toList();
    private @Nullable Endpoint destination;
    private int length;
    private int segmentBytes;

    Batch(QuicEndpoint.Driver driver) {
        this.driver = driver;
    }

    /** Begins a datagram, which is dropped unless it is committed. */
    WireWriter begin(int bytesMax) {
        out.reset(length, length + bytesMax);
        return out;
    }

    PacketBuilder builder(Space space) {
        return builders.get(space.ordinal());
    }

    /** Ends the datagram, and returns its size. */
    int commit(Endpoint to) {
        int start = length;
        int bytes = out.position() - start;
        if (start > 0 && (bytes > segmentBytes || !to.equals(destination))) {
            flush();
            System.arraycopy(out.array(), start, out.array(), 0, bytes);
        }
        if (length == 0) {
            destination = to;
            segmentBytes = bytes;
        }
        length += bytes;
        if (bytes < segmentBytes || length == DATAGRAMS_MAX * segmentBytes) {
            flush();
        }
        return bytes;
    }

    void flush() {
        if (length > 0) {
            driver.send(Objects.requireNonNull(destination), out.array(), length, segmentBytes);
            length = 0;
        }
    }

    /** Drops what an interrupted turn has left behind. */
    void clear() {
        length = 0;
        builders.forEach(builder -> builder.pending = null);
    }
}
