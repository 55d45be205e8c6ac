package dev.starling.gnutella.handshake;

import dev.starling.gnutella.GnutellaCodec;
import dev.starling.gnutella.GnutellaMessage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The messages of one link, where each direction is one stream of zlib. Both are flushed behind each message, so that it arrives as
 * soon as an uncompressed one.
 */
public final class DeflatedMessages implements AutoCloseable {
    private static final int PART_BYTES = 4 << 10;

    private final Deflater deflater = new Deflater();
    private final Inflater inflater = new Inflater();
    private final byte[] part = new byte[PART_BYTES];
    /** Holds the longest message, and what may come with its end. */
    private final ByteBuffer whole =
            ByteBuffer.allocate(GnutellaCodec.HEADER_BYTES + GnutellaCodec.PAYLOAD_BYTES_MAX + PART_BYTES);

    private boolean closed;

    /** A link whose handshake has just ended. */
    public DeflatedMessages() {}

    /** A message that leaves. Who sends on another thread than the one that closes this holds a lock for both. */
    public byte[] deflate(byte[] message) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (closed) {
            return new byte[0];
        }
        deflater.setInput(message);
        byte[] some = new byte[PART_BYTES];
        int length;
        do {
            length = deflater.deflate(some, 0, some.length, Deflater.SYNC_FLUSH);
            out.write(some, 0, length);
        } while (length == some.length);
        return out.toByteArray();
    }

    /**
     * Takes all bytes that have come.
     *
     * @param taker gets each message that is complete
     * @throws IllegalArgumentException where no honest peer sends this
     */
    public void inflate(ByteBuffer data, Consumer<? super GnutellaMessage> taker) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        inflater.setInput(bytes);
        try {
            for (int length = inflater.inflate(part); length > 0; length = inflater.inflate(part)) {
                whole.put(part, 0, length).flip();
                for (GnutellaMessage next = GnutellaCodec.read(whole); next != null; next = GnutellaCodec.read(whole)) {
                    taker.accept(next);
                }
                whole.compact();
            }
        } catch (DataFormatException e) {
            throw new IllegalArgumentException("what came is not compressed as it was said to be", e);
        }
        if (inflater.finished() || inflater.needsDictionary()) {
            throw new IllegalArgumentException("the compressed stream ended before the link");
        }
    }

    @Override
    public void close() {
        closed = true;
        deflater.end();
        inflater.end();
    }
}
