package dev.starling.internal.webrtc.datachannel;

import dev.starling.core.Bytes;
import dev.starling.internal.webrtc.sctp.Delivery;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The messages of the Data Channel Establishment Protocol (RFC 8832 §5). */
final class Dcep {
    /** The payload protocol identifier. */
    static final int PROTOCOL = 50;

    static final byte ACK = 2;
    static final byte OPEN = 3;

    private static final int HEADER_BYTES = 12;
    private static final int UNORDERED = 0x80;
    private static final int RELIABLE = 0;
    private static final int LIMITED_RETRANSMISSIONS = 1;
    private static final int LIMITED_LIFETIME = 2;
    private static final int NORMAL_PRIORITY = 256;

    private Dcep() {}

    static byte[] open(Channel channel) {
        byte[] label = Bytes.utf8(channel.label()).backingArray();
        byte[] protocol = Bytes.utf8(channel.protocol()).backingArray();
        Delivery delivery = channel.delivery();
        int type = RELIABLE;
        long parameter = 0;
        if (delivery.retransmissionsMax() != Delivery.UNLIMITED) {
            type = LIMITED_RETRANSMISSIONS;
            parameter = delivery.retransmissionsMax();
        } else if (delivery.lifetimeMs() != Delivery.UNLIMITED) {
            type = LIMITED_LIFETIME;
            parameter = delivery.lifetimeMs();
        }
        return ByteBuffer.allocate(HEADER_BYTES + label.length + protocol.length)
                .put(OPEN)
                .put((byte) (type | (delivery.ordered() ? 0 : UNORDERED)))
                .putChar((char) NORMAL_PRIORITY)
                .putInt((int) parameter)
                .putChar((char) label.length)
                .putChar((char) protocol.length)
                .put(label)
                .put(protocol)
                .array();
    }

    /** Returns the channel that an OPEN message describes, or null if it is malformed or its texts are too long. */
    static @Nullable Channel opened(int stream, byte[] message) {
        if (message.length < HEADER_BYTES) {
            return null;
        }
        ByteBuffer in = ByteBuffer.wrap(message);
        int type = message[1] & 0xff & ~UNORDERED;
        long parameter = Integer.toUnsignedLong(in.getInt(4));
        int labelBytes = in.getChar(8);
        int protocolBytes = in.getChar(10);
        if (type > LIMITED_LIFETIME
                || Math.max(labelBytes, protocolBytes) > Session.LABEL_BYTES_MAX
                || HEADER_BYTES + labelBytes + protocolBytes > message.length) {
            return null;
        }
        return new Channel(
                stream,
                Bytes.of(message, HEADER_BYTES, labelBytes).text(),
                Bytes.of(message, HEADER_BYTES + labelBytes, protocolBytes).text(),
                new Delivery(
                        (message[1] & UNORDERED) == 0,
                        type == LIMITED_RETRANSMISSIONS ? parameter : Delivery.UNLIMITED,
                        type == LIMITED_LIFETIME ? parameter : Delivery.UNLIMITED));
    }
}
