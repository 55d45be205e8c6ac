package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.core.encoding.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A frame of a libp2p stream on a data channel (libp2p specs, webrtc, "Multiplexing").
 *
 * @param flag one of the flags, or {@link #NONE}
 * @param limit Starling's extension: the offset up to which the frame's sender accepts data on this stream, or 0
 */
record Frame(int flag, Bytes data, long limit) {
    static final int NONE = -1;
    static final int FIN = 0;
    static final int STOP_SENDING = 1;
    static final int RESET_STREAM = 2;
    static final int FIN_ACK = 3;

    /** The limit for a frame with its length prefix. */
    static final int BYTES_MAX = 16 << 10;
    /** The limit for the data, which leaves room for two lengths and a tag. */
    static final int DATA_BYTES_MAX = BYTES_MAX - 5;

    static final int DATA_BESIDE_LIMIT_BYTES_MAX = 2048;

    private static final int JOINED_BYTES_MAX = 4096;
    /** Far above the fields of the specification. Other implementations skip it. */
    private static final int LIMIT_FIELD = 1000;

    private static final byte FLAG_TAG = 0x08;
    private static final byte DATA_TAG = 0x12;

    /** Returns a frame with only a flag, and its length prefix. */
    static byte[] encode(int flag) {
        return new byte[] {2, FLAG_TAG, (byte) flag};
    }

    /**
     * Consumes up to {@link #DATA_BYTES_MAX} bytes, and returns the messages for their frame. A long frame's length
     * prefix is a message of its own: go-libp2p reads the prefix through a buffer of 4 KiB, and resets the stream if the
     * message does not fit.
     */
    static List<byte[]> encode(ByteBuffer data) {
        int length = Math.min(DATA_BYTES_MAX, data.remaining());
        int frameBytes = 1 + Varint.length(length) + length;
        byte[] prefix = Varint.encode(frameBytes);
        boolean split = prefix.length + frameBytes > JOINED_BYTES_MAX;
        byte[] out = split ? new byte[frameBytes] : Arrays.copyOf(prefix, prefix.length + frameBytes);
        out[out.length - frameBytes] = DATA_TAG;
        Varint.encode(length, out, out.length - frameBytes + 1);
        data.get(out, out.length - length, length);
        return split ? List.of(prefix, out) : List.of(out);
    }

    /** Returns a frame with a limit and at most {@link #DATA_BESIDE_LIMIT_BYTES_MAX} bytes of data, and its length prefix. */
    static byte[] encodeLimit(long limit, Bytes data) {
        ProtoWriter frame = new ProtoWriter();
        if (!data.isEmpty()) {
            frame.bytes(2, data);
        }
        byte[] body = frame.varint(LIMIT_FIELD, limit).toArray();
        byte[] prefix = Varint.encode(body.length);
        return ByteBuffer.allocate(prefix.length + body.length)
                .put(prefix)
                .put(body)
                .array();
    }

    /**
     * Decodes a frame without its length prefix. An unknown flag is ignored, as in proto2.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static Frame decode(Bytes encoded) {
        int flag = NONE;
        long limit = 0;
        Bytes data = Bytes.EMPTY;
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            if (in.field() == 1) {
                long value = in.varint();
                flag = value >= FIN && value <= FIN_ACK ? (int) value : NONE;
            } else if (in.field() == 2) {
                data = in.bytes(BYTES_MAX);
            } else if (in.field() == LIMIT_FIELD) {
                limit = in.varint();
            } else {
                in.skip();
            }
        }
        return new Frame(flag, data, limit);
    }
}
