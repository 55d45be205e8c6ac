package dev.starling.filesharing.gnutella.handshake;

import dev.starling.filesharing.gnutella.GnutellaCodec;
import dev.starling.filesharing.gnutella.GnutellaMessage;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/**
 * The message compression of one link, on which each direction is a single zlib stream. The stream is flushed after
 * each message, so compression does not delay it.
 */
public final class DeflatedMessages implements AutoCloseable {
    private static final int PART_BYTES = 4 << 10;

    private final Deflater deflater = new Deflater();
    private final Inflater inflater = new Inflater();
    private final byte[] part = new byte[PART_BYTES];
    /**
     * The buffer for decompressed bytes. It holds the longest message plus the data that may be inflated together with
     * its end.
     */
    private final ByteBuffer inflated =
            ByteBuffer.allocate(GnutellaCodec.HEADER_BYTES + GnutellaCodec.PAYLOAD_BYTES_MAX + PART_BYTES);

    private boolean closed;

    /** Creates the state for a link whose handshake has just completed. */
    public DeflatedMessages() {}

    /**
     * Compresses an outgoing message. A caller that sends on one thread and calls {@link #close} on another must guard
     * both with a lock.
     */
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
     * Consumes and decompresses all remaining bytes of the buffer.
     *
     * @param consumer the callback for each complete message
     * @throws IllegalArgumentException if the compressed stream or a message is malformed
     */
    public void inflate(ByteBuffer data, Consumer<? super GnutellaMessage> consumer) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        inflater.setInput(bytes);
        try {
            for (int length = inflater.inflate(part); length > 0; length = inflater.inflate(part)) {
                inflated.put(part, 0, length).flip();
                for (GnutellaMessage next = GnutellaCodec.read(inflated);
                        next != null;
                        next = GnutellaCodec.read(inflated)) {
                    consumer.accept(next);
                }
                inflated.compact();
            }
        } catch (DataFormatException e) {
            throw new IllegalArgumentException("the peer announced deflate, but sent an invalid zlib stream", e);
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
