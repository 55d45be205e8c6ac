package dev.starling.internal.libp2p.datagram;

import dev.starling.internal.libp2p.datagram.FlowRecord.Fragment;
import dev.starling.internal.libp2p.datagram.FlowRecord.Hello;
import dev.starling.internal.libp2p.datagram.FlowRecord.Ping;
import dev.starling.internal.libp2p.datagram.FlowRecord.Pong;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Encodes the records and frames of a flow. An instance decodes the records of one stream. */
public final class FlowCodec {
    public static final int PAYLOAD_BYTES_MAX = 65_535;

    /** With its headers, such a fragment fits into a QUIC packet of 1,200 bytes that has the longest connection id. */
    public static final int FRAGMENT_BYTES = 1140;

    /** The flow id of a side whose connection has no DATAGRAM frames. */
    public static final int NO_FRAMES = 0;

    private static final int FRAGMENT_HEADER_BYTES = 8;

    /** The largest DATAGRAM frame, which is a flow id and a fragment. */
    public static final int FRAME_BYTES_MAX = Integer.BYTES + FRAGMENT_HEADER_BYTES + FRAGMENT_BYTES;

    private static final String PROTOCOL_PREFIX = "/starling/datagram/1.0.0";
    private static final int HEADER_BYTES = 3;
    private static final int BODY_BYTES_MAX = FRAGMENT_HEADER_BYTES + FRAGMENT_BYTES;

    private static final byte HELLO = 1;
    private static final byte PING = 2;
    private static final byte PONG = 3;
    private static final byte FRAGMENT = 4;

    private final ByteBuffer partial = ByteBuffer.allocate(HEADER_BYTES + BODY_BYTES_MAX);

    /** Returns the protocol id of the streams that carry the datagrams of an application's protocol. */
    public static String streamProtocol(String protocol) {
        return PROTOCOL_PREFIX + (protocol.startsWith("/") ? "" : ":") + protocol;
    }

    static ByteBuffer encode(FlowRecord record) {
        return (switch (record) {
                    case Hello(int flowId, int maxDelayMs) ->
                        begin(HELLO, 8).putInt(flowId).putInt(maxDelayMs);
                    case Ping(int timestamp) -> begin(PING, 4).putInt(timestamp);
                    case Pong(int timestamp, int delayMs) ->
                        begin(PONG, 8).putInt(timestamp).putInt(delayMs);
                    case Fragment fragment -> put(begin(FRAGMENT, length(fragment)), fragment);
                })
                .flip();
    }

    static ByteBuffer encodeFrame(int flowId, Fragment fragment) {
        return put(ByteBuffer.allocate(Integer.BYTES + length(fragment)).putInt(flowId), fragment)
                .flip();
    }

    private static ByteBuffer begin(byte type, int bodyBytes) {
        return ByteBuffer.allocate(HEADER_BYTES + bodyBytes).put(type).putShort((short) bodyBytes);
    }

    private static int length(Fragment fragment) {
        return FRAGMENT_HEADER_BYTES + fragment.data().length;
    }

    private static ByteBuffer put(ByteBuffer into, Fragment fragment) {
        return into.putInt(fragment.timestamp())
                .putShort((short) fragment.id())
                .put((byte) fragment.index())
                .put((byte) fragment.count())
                .put(fragment.data());
    }

    /**
     * Consumes bytes up to the end of the next record and returns it, or returns null if more are needed. Unknown types are skipped.
     *
     * @throws IllegalArgumentException if a record is malformed
     */
    @Nullable
    FlowRecord next(ByteBuffer data) {
        while (fill(data, HEADER_BYTES)) {
            int bodyBytes = Short.toUnsignedInt(partial.getShort(1));
            require(bodyBytes <= BODY_BYTES_MAX, "a record is too long");
            if (!fill(data, HEADER_BYTES + bodyBytes)) {
                break;
            }
            FlowRecord record = decode(partial.get(0), partial.slice(HEADER_BYTES, bodyBytes));
            partial.clear();
            if (record != null) {
                return record;
            }
        }
        return null;
    }

    private boolean fill(ByteBuffer from, int total) {
        int bytes = Math.clamp(total - partial.position(), 0, from.remaining());
        partial.put(from.slice(from.position(), bytes));
        from.position(from.position() + bytes);
        return partial.position() >= total;
    }

    private static @Nullable FlowRecord decode(byte type, ByteBuffer body) {
        return switch (type) {
            case HELLO -> new Hello(readInt(body), readMillis(body));
            case PING -> new Ping(readInt(body));
            case PONG -> new Pong(readInt(body), readMillis(body));
            case FRAGMENT -> decodeFragment(body);
            default -> null;
        };
    }

    /**
     * Decodes a record's body, or the part of a DATAGRAM frame after its flow id.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static Fragment decodeFragment(ByteBuffer body) {
        require(body.remaining() >= FRAGMENT_HEADER_BYTES, "a fragment has no header");
        int timestamp = body.getInt();
        int id = Short.toUnsignedInt(body.getShort());
        int index = Byte.toUnsignedInt(body.get());
        int count = Byte.toUnsignedInt(body.get());
        int bytes = body.remaining();
        require(index < count, "a fragment's index is not below its count");
        require(index == count - 1 ? bytes <= FRAGMENT_BYTES : bytes == FRAGMENT_BYTES, "a fragment has a wrong size");
        require(
                (count - 1) * FRAGMENT_BYTES + (index == count - 1 ? bytes : 0) <= PAYLOAD_BYTES_MAX,
                "a datagram is too large");
        byte[] data = new byte[bytes];
        body.get(data);
        return new Fragment(timestamp, id, index, count, data);
    }

    private static int readInt(ByteBuffer body) {
        require(body.remaining() >= Integer.BYTES, "a record is too short");
        return body.getInt();
    }

    private static int readMillis(ByteBuffer body) {
        int millis = readInt(body);
        require(millis >= 0, "a delay is negative");
        return millis;
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }
}
