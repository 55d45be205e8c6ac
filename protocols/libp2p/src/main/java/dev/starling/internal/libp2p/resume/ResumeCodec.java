package dev.starling.internal.libp2p.resume;

import dev.starling.core.Bytes;
import java.nio.ByteBuffer;

/** The wire format of {@link ResumeFrame}s: a type byte, followed by big-endian fields of fixed sizes. */
public final class ResumeCodec {
    /** The protocol id of the carriers that resume a stream. */
    public static final String RESUME_PROTOCOL = "/starling/resume/1.0.0";

    public static final int STREAM_ID_BYTES = 16;
    public static final int DATA_HEADER_BYTES = 14;
    /** The size of the largest frame, without data. */
    public static final int FRAME_BYTES_MAX = 41;

    private static final String OPEN_PREFIX = "/starling/resumable/1.0.0";

    private static final byte OPEN = 1;
    private static final byte RESUME = 2;
    private static final byte ACCEPT = 3;
    private static final byte DATA = 4;
    private static final byte ACK = 5;
    private static final byte FIN = 6;
    private static final byte CLOSE = 7;

    private static final int ACK_REQUESTED = 1;
    private static final int BLOCKED = 2;

    /** Larger numbers are rejected, so that sums of them cannot overflow. */
    private static final long NUMBER_MAX = 1L << 61;

    private ResumeCodec() {}

    /** Returns the protocol id of the first carrier of a stream for an application's protocol. */
    public static String openProtocol(String protocol) {
        return OPEN_PREFIX + (protocol.startsWith("/") ? "" : ":") + protocol;
    }

    /** Appends a frame. The caller appends the data of a {@link ResumeFrame.Data} frame. */
    public static void encode(ResumeFrame frame, ByteBuffer out) {
        switch (frame) {
            case ResumeFrame.Open(Bytes stream, long timeoutMs) ->
                out.put(OPEN).put(stream.toArray()).putLong(timeoutMs);
            case ResumeFrame.Resume(Bytes stream, long generation, ResumeFrame.Ack ack) ->
                put(ack, out.put(RESUME).put(stream.toArray()).putLong(generation));
            case ResumeFrame.Accept(long timeoutMs, ResumeFrame.Ack ack) ->
                put(ack, out.put(ACCEPT).putLong(timeoutMs));
            case ResumeFrame.Data(long offset, int length, boolean ackRequested, boolean blocked) ->
                out.put(DATA)
                        .put((byte) ((ackRequested ? ACK_REQUESTED : 0) | (blocked ? BLOCKED : 0)))
                        .putLong(offset)
                        .putInt(length);
            case ResumeFrame.Ack ack -> put(ack, out.put(ACK));
            case ResumeFrame.Fin(long offset) -> out.put(FIN).putLong(offset);
            case ResumeFrame.Close(CloseReason reason) -> out.put(CLOSE).put(code(reason));
        }
    }

    @SuppressWarnings("EnumOrdinal") // The order of the constants is the wire format.
    private static byte code(CloseReason reason) {
        return (byte) reason.ordinal();
    }

    private static void put(ResumeFrame.Ack ack, ByteBuffer out) {
        out.putLong(ack.received()).putLong(ack.limit());
    }

    /** Returns the size of a frame of this type without its data, or throws {@link IllegalArgumentException}. */
    static int frameBytes(byte type) {
        return switch (type) {
            case OPEN, ACCEPT -> 25;
            case RESUME -> FRAME_BYTES_MAX;
            case DATA -> DATA_HEADER_BYTES;
            case ACK -> 17;
            case FIN -> 9;
            case CLOSE -> 2;
            default -> throw new IllegalArgumentException("unknown frame type " + (type & 0xff));
        };
    }

    /** Decodes a complete frame without its data, or throws {@link IllegalArgumentException}. */
    static ResumeFrame decode(ByteBuffer in) {
        byte type = in.get();
        return switch (type) {
            case OPEN -> new ResumeFrame.Open(streamId(in), number(in));
            case RESUME -> new ResumeFrame.Resume(streamId(in), number(in), ack(in));
            case ACCEPT -> new ResumeFrame.Accept(number(in), ack(in));
            case DATA -> data(in);
            case ACK -> ack(in);
            case FIN -> new ResumeFrame.Fin(number(in));
            case CLOSE -> new ResumeFrame.Close(reason(in.get() & 0xff));
            default -> throw new IllegalArgumentException("unknown frame type " + (type & 0xff));
        };
    }

    private static ResumeFrame.Data data(ByteBuffer in) {
        int flags = in.get();
        long offset = number(in);
        int length = in.getInt();
        if (length <= 0) {
            throw new IllegalArgumentException("invalid data length " + Integer.toUnsignedString(length));
        }
        return new ResumeFrame.Data(offset, length, (flags & ACK_REQUESTED) != 0, (flags & BLOCKED) != 0);
    }

    private static ResumeFrame.Ack ack(ByteBuffer in) {
        return new ResumeFrame.Ack(number(in), number(in));
    }

    private static Bytes streamId(ByteBuffer in) {
        byte[] id = new byte[STREAM_ID_BYTES];
        in.get(id);
        return Bytes.wrap(id);
    }

    private static long number(ByteBuffer in) {
        long value = in.getLong();
        if (value < 0 || value > NUMBER_MAX) {
            throw new IllegalArgumentException("the number " + Long.toUnsignedString(value) + " is too large");
        }
        return value;
    }

    /** A code from a later version counts as a reset. */
    private static CloseReason reason(int code) {
        return code < CloseReason.values().length && code != code(CloseReason.EXPIRED)
                ? CloseReason.values()[code]
                : CloseReason.RESET;
    }
}
