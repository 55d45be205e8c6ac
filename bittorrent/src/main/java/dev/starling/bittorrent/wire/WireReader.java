package dev.starling.bittorrent.wire;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** Cuts a stream into messages. The contents of a block are copied once. */
public final class WireReader {
    /** The pieces of the largest torrents, a bit each; metadata and blocks are shorter. */
    private static final int BODY_BYTES_MAX = 1 << 20;
    /** Memory for more than a block is taken only as it is filled. */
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

    /** @param arrays gives one of that length, with any content; a {@link WireMessage.Data} has it afterwards */
    public WireReader(IntFunction<byte[]> arrays) {
        this.arrays = arrays;
    }

    /**
     * Takes all of the bytes.
     *
     * @throws IllegalArgumentException for what is no message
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
                    throw new IllegalArgumentException("a message of " + (length & 0xffffffffL) + " bytes");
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
