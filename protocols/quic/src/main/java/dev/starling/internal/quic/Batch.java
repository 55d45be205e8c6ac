package dev.starling.internal.quic;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The buffer in which datagrams are assembled and encrypted. Consecutive ones of equal size and addresses reach the driver together. */
final class Batch {
    /** With datagrams of the maximum size, these fit into one UDP payload. */
    static final int DATAGRAMS_MAX = 44;

    private final QuicEndpoint.Driver driver;
    private final WireWriter out = new WireWriter(DATAGRAMS_MAX * QuicConfig.SEND_BYTES_MAX);
    private final List<PacketBuilder> builders =
            Space.ALL.stream().map(space -> new PacketBuilder(space, out)).toList();
    private @Nullable IpAddress source;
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

    /** Returns the number of datagrams that would precede the current one in its batch. */
    int position(Path path) {
        return joins(path.local, path.address) ? length / segmentBytes : 0;
    }

    private boolean joins(@Nullable IpAddress from, Endpoint to) {
        return length > 0
                && out.position() - length <= segmentBytes
                && to.equals(destination)
                && Objects.equals(from, source);
    }

    /** Ends the datagram, and returns its size. The batch ends too once it has {@code datagramsMax}. */
    int commit(@Nullable IpAddress from, Endpoint to, int datagramsMax) {
        int start = length;
        int bytes = out.position() - start;
        if (start > 0 && !joins(from, to)) {
            flush();
            System.arraycopy(out.array(), start, out.array(), 0, bytes);
        }
        if (length == 0) {
            source = from;
            destination = to;
            segmentBytes = bytes;
        }
        length += bytes;
        if (bytes < segmentBytes || length >= Math.min(datagramsMax, DATAGRAMS_MAX) * segmentBytes) {
            flush();
        }
        return bytes;
    }

    void flush() {
        if (length > 0) {
            driver.send(source, Objects.requireNonNull(destination), out.array(), length, segmentBytes);
            length = 0;
        }
    }

    /** Drops what an interrupted turn has left behind. */
    void clear() {
        length = 0;
        builders.forEach(builder -> builder.pending = null);
    }
}
