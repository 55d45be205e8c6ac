package dev.starling.webrtc.libp2p;

import dev.starling.core.Bytes;
import dev.starling.encoding.ProtoReader;
import dev.starling.encoding.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;

/**
 * A frame of a libp2p stream on a data channel (libp2p specs, webrtc, "Multiplexing").
 *
 * @param flag one of the flags, or {@link #NONE}
 */
record Frame(int flag, Bytes data) {
    static final int NONE = -1;
    static final int FIN = 0;
    static final int STOP_SENDING = 1;
    static final int RESET_STREAM = 2;
    static final int FIN_ACK = 3;

    /** The limit for a frame with its length prefix. */
    static final int BYTES_MAX = 16 << 10;
    /** The limit for the data, which leaves room for two lengths and a tag. */
    static final int DATA_BYTES_MAX = BYTES_MAX - 5;

    private static final int JOINED_BYTES_MAX = 4096;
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

    /**
     * Decodes a frame without its length prefix. An unknown flag is ignored, as in proto2.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    static Frame decode(Bytes encoded) {
        int flag = NONE;
        Bytes data = Bytes.EMPTY;
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            if (in.field() == 1) {
                long value = in.number();
                flag = value >= FIN && value <= FIN_ACK ? (int) value : NONE;
            } else if (in.field() == 2) {
                data = in.bytes(BYTES_MAX);
            } else {
                in.skip();
            }
        }
        return new Frame(flag, data);
    }
}
