package dev.starling.path;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A datagram by which one side finds the other: 22 bytes, and its answer has as many.
 *
 * <pre>
 *   4 | 1 asks, 2 answers | the receiver's tag, 8 bytes | the sender's tag, 8 | the sender's socket, 2 | the receiver's socket, 2
 * </pre>
 *
 * @param asks whether it wants an answer
 * @param tag where it asks, the number that the receiver has told over the relay; else the question's {@code answerTag}
 * @param answerTag what the answer has to bring back. Only datagrams to this one address have it, so that nobody answers from where he is not
 * @param from which of the sender's sockets it has left
 * @param to the receiver's socket that is answered; 0 where it asks
 */
record PathCheck(boolean asks, long tag, long answerTag, int from, int to) {
    /** RFC 7983 gives this first byte to no protocol. */
    private static final int NO_PROTOCOL = 4;

    static final int BYTES = 22;

    byte[] encoded() {
        return ByteBuffer.allocate(BYTES)
                .put((byte) NO_PROTOCOL)
                .put((byte) (asks ? 1 : 2))
                .putLong(tag)
                .putLong(answerTag)
                .putShort((short) from)
                .putShort((short) to)
                .array();
    }

    /** Null for anything else. */
    static @Nullable PathCheck of(byte[] data) {
        if (data.length != BYTES || data[0] != NO_PROTOCOL || (data[1] != 1 && data[1] != 2)) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(data, 2, BYTES - 2);
        return new PathCheck(data[1] == 1, in.getLong(), in.getLong(), in.getShort() & 0xffff, in.getShort() & 0xffff);
    }
}
