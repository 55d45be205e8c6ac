package dev.starling.internal.nat.holepunch;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A connectivity check: the probe or response by which the two sides find a path. Both have 22 bytes.
 *
 * <pre>
 *   4 | 1 request, 2 response | receiver's tag, 8 bytes | sender's tag, 8 | sender's socket, 2 | receiver's socket, 2
 * </pre>
 *
 * @param isRequest whether this is a request
 * @param tag in a request, the tag that the receiver announced over the relay; in a response, the request's
 *     {@code responseTag}
 * @param responseTag the value that the response must echo. It is sent only to this one address, so a response proves
 *     ownership of that address
 * @param from the number of the sender's socket
 * @param to in a response, the number of the socket that sent the request; 0 in a request
 */
record PathCheck(boolean isRequest, long tag, long responseTag, int from, int to) {
    /** The first byte, which RFC 7983 assigns to no other protocol. */
    private static final int NO_PROTOCOL = 4;

    static final int BYTES = 22;

    byte[] encoded() {
        return ByteBuffer.allocate(BYTES)
                .put((byte) NO_PROTOCOL)
                .put((byte) (isRequest ? 1 : 2))
                .putLong(tag)
                .putLong(responseTag)
                .putShort((short) from)
                .putShort((short) to)
                .array();
    }

    /** Decodes a check, or returns null for any other datagram. */
    static @Nullable PathCheck of(byte[] data) {
        if (data.length != BYTES || data[0] != NO_PROTOCOL || (data[1] != 1 && data[1] != 2)) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(data, 2, BYTES - 2);
        return new PathCheck(data[1] == 1, in.getLong(), in.getLong(), in.getShort() & 0xffff, in.getShort() & 0xffff);
    }
}
