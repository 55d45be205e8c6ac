package dev.starling.internal.torrent.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Splits a byte stream into peer wire messages. A block's data is copied once. */
public final class WireReader {
    /** The message size limit, which fits the bitfield of the largest torrents. */
    private static final int BODY_BYTES_MAX = 1 << 20;
    /** The initial allocation. A longer message's buffer grows only as data arrives. */
    private static final int FIRST_BYTES = WireCodec.LONG_BLOCK_BYTES + WireCodec.DATA_HEAD_BYTES;

    private static final int LENGTH_BYTES = Integer.BYTES;

    private static final byte[] NOTHING = {};

    private final IntFunction<byte[]> arrays;
    private int length;
    private int lengthBytes;
    private byte[] body = NOTHING;
    private int filled;

    public WireReader() {
        this(byte[]::new);
    }

    /**
     * Creates a reader with an allocator.
     *
     * @param arrays returns an array of a given length with any content; a {@link WireMessage.Data} takes ownership of
     *     it
     */
    public WireReader(IntFunction<byte[]> arrays) {
        this.arrays = arrays;
    }

    /**
     * Consumes all bytes and passes on each complete message.
     *
     * @throws IllegalArgumentException for an invalid message
     */
    public void feed(ByteBuffer data, Consumer<? super WireMessage> to) {
        while (data.hasRemaining()) {
            if (lengthBytes < LENGTH_BYTES) {
                length = (length << 8) | (data.get() & 0xff);
                lengthBytes++;
                if (lengthBytes < LENGTH_BYTES) {
                    continue;
                }
                if (length < 0 || length > BODY_BYTES_MAX) {
                    throw new IllegalArgumentException(
                            "a BitTorrent message has an invalid length of " + (length & 0xffffffffL) + " bytes");
                }
                body = arrays.apply(Math.min(length, FIRST_BYTES));
                filled = 0;
            }
            int count = Math.min(length - filled, data.remaining());
            if (filled + count > body.length) {
                body = Arrays.copyOf(body, Math.min(length, Math.max(filled + count, 2 * body.length)));
            }
            data.get(body, filled, count);
            filled += count;
            if (filled == length) {
                byte[] whole = body;
                body = NOTHING;
                length = 0;
                lengthBytes = 0;
                to.accept(WireCodec.decode(whole));
            }
        }
    }
}
