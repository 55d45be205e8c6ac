package dev.starling.net.tunnel;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.Optional;

/**
 * The content of one datagram of a UDP tunnel.
 *
 * @param session the caller's number for one of its local sockets
 * @param service the name of the service in a request, and otherwise empty
 */
record UdpPacket(Type type, int session, String service, ByteBuffer payload) {
    private static final int HEADER_BYTES = 1 + Integer.BYTES + Short.BYTES;

    /** The types in the order of their numbers, which begin at 1. */
    enum Type {
        REQUEST,
        RESPONSE,
        /** The caller is not allowed, or the service does not exist. */
        REFUSED,
        /** The target's port is closed, or the target cannot be reached. */
        UNREACHABLE,
        /** The caller still receives the responses of the session. */
        KEEP_ALIVE,
        /** The caller no longer has the session. */
        CLOSE
    }

    static UdpPacket empty(Type type, int session) {
        return new UdpPacket(type, session, "", ByteBuffer.allocate(0));
    }

    byte[] encode() {
        byte[] name = service.getBytes(UTF_8);
        return ByteBuffer.allocate(HEADER_BYTES + name.length + payload.remaining())
                .put((byte) (type.ordinal() + 1))
                .putInt(session)
                .putShort((short) name.length)
                .put(name)
                .put(payload.duplicate())
                .array();
    }

    /** Returns empty for a packet that is malformed or has an unknown type. */
    static Optional<UdpPacket> decode(byte[] encoded) {
        if (encoded.length < HEADER_BYTES || encoded[0] < 1 || encoded[0] > Type.values().length) {
            return Optional.empty();
        }
        ByteBuffer in = ByteBuffer.wrap(encoded);
        Type type = Type.values()[in.get() - 1];
        int session = in.getInt();
        int nameBytes = Short.toUnsignedInt(in.getShort());
        if (nameBytes > in.remaining()) {
            return Optional.empty();
        }
        String service = new String(encoded, HEADER_BYTES, nameBytes, UTF_8);
        return Optional.of(new UdpPacket(type, session, service, in.position(HEADER_BYTES + nameBytes)));
    }
}
