package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.packet.PayloadCipher;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.WireReader;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The queues of a connection's DATAGRAM frames (RFC 9221). */
final class Datagrams {
    /** The value of max_datagram_frame_size that admits any frame that fits into a packet. */
    static final int ANY_FRAME_BYTES = 65_535;

    private static final int QUEUED_MAX = 256;
    private static final int HEADER_BYTES = 3;

    /** A frame of this size fits into a packet on any path, so a smaller MTU never strands a queued datagram. */
    private static final int FRAME_BYTES_MAX = PacketHeader.BASE_DATAGRAM_BYTES
            - 1
            - PacketHeader.ID_BYTES_MAX
            - PacketNumbers.BYTES_MAX
            - PayloadCipher.TAG_BYTES;

    int bytesMax = -1;

    private final ArrayDeque<Bytes> outgoing = new ArrayDeque<>(0);
    private final ArrayDeque<Bytes> incoming = new ArrayDeque<>(0);

    void onParameters(TransportParameters remote) {
        bytesMax = (int) Math.min(FRAME_BYTES_MAX, remote.get(TransportParameters.Numeric.MAX_DATAGRAM_FRAME_SIZE))
                - HEADER_BYTES;
    }

    boolean offer(Bytes data) {
        return data.length() <= bytesMax && outgoing.size() < QUEUED_MAX && outgoing.add(data);
    }

    void clear() {
        outgoing.clear();
        incoming.clear();
    }

    int unsent() {
        return outgoing.size();
    }

    /** Writes as many frames as fit, and returns whether any did. */
    boolean write(WireWriter out, SentPacket packet) {
        int before = outgoing.size();
        while (!outgoing.isEmpty() && HEADER_BYTES + outgoing.getFirst().length() <= out.remaining()) {
            Bytes data = outgoing.removeFirst();
            out.u8(FrameType.DATAGRAM_WITH_LENGTH).varint(data.length()).bytes(data);
            packet.markAckEliciting();
        }
        return outgoing.size() < before;
    }

    /** Reads the fields of a frame after its type, and returns false if the queue is full. */
    boolean onFrame(int type, WireReader in) throws TransportException {
        Bytes data = in.bytes(type == FrameType.DATAGRAM ? in.remaining() : in.varint());
        return incoming.size() < QUEUED_MAX && incoming.add(data);
    }

    @Nullable
    Bytes poll() {
        return incoming.pollFirst();
    }
}
