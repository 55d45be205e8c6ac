package dev.starling.internal.quic.wire;

/** The frame types of RFC 9000 §19 and RFC 9221 §4, with their properties from table 3 of RFC 9000. */
public final class FrameType {
    public static final int PADDING = 0x00;
    public static final int PING = 0x01;
    public static final int ACK = 0x02;
    public static final int ACK_ECN = 0x03;
    public static final int RESET_STREAM = 0x04;
    public static final int STOP_SENDING = 0x05;
    public static final int CRYPTO = 0x06;
    public static final int NEW_TOKEN = 0x07;
    public static final int STREAM = 0x08;
    public static final int MAX_DATA = 0x10;
    public static final int MAX_STREAM_DATA = 0x11;
    public static final int MAX_STREAMS_BIDI = 0x12;
    public static final int MAX_STREAMS_UNI = 0x13;
    public static final int DATA_BLOCKED = 0x14;
    public static final int STREAM_DATA_BLOCKED = 0x15;
    public static final int STREAMS_BLOCKED_BIDI = 0x16;
    public static final int STREAMS_BLOCKED_UNI = 0x17;
    public static final int NEW_CONNECTION_ID = 0x18;
    public static final int RETIRE_CONNECTION_ID = 0x19;
    public static final int PATH_CHALLENGE = 0x1a;
    public static final int PATH_RESPONSE = 0x1b;
    public static final int TRANSPORT_CLOSE = 0x1c;
    public static final int APPLICATION_CLOSE = 0x1d;
    public static final int HANDSHAKE_DONE = 0x1e;
    public static final int DATAGRAM = 0x30;
    public static final int DATAGRAM_WITH_LENGTH = 0x31;

    // The flags in the type of a STREAM frame.
    public static final int FIN_BIT = 0x01;
    public static final int LENGTH_BIT = 0x02;
    public static final int OFFSET_BIT = 0x04;

    private FrameType() {}

    public static boolean isKnown(int type) {
        return type <= HANDSHAKE_DONE || type == DATAGRAM || type == DATAGRAM_WITH_LENGTH;
    }

    public static boolean isStream(int type) {
        return (type & ~(FIN_BIT | LENGTH_BIT | OFFSET_BIT)) == STREAM;
    }

    public static boolean isAllowed(int type, Space space) {
        return space == Space.APPLICATION || type <= ACK_ECN || type == CRYPTO || type == TRANSPORT_CLOSE;
    }

    public static boolean isAckEliciting(int type) {
        return type != PADDING
                && type != ACK
                && type != ACK_ECN
                && type != TRANSPORT_CLOSE
                && type != APPLICATION_CLOSE;
    }

    public static boolean isProbing(int type) {
        return type == PADDING || type == NEW_CONNECTION_ID || type == PATH_CHALLENGE || type == PATH_RESPONSE;
    }
}
