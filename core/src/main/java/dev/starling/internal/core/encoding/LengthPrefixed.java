package dev.starling.internal.core.encoding;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.VarintDecoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * An incremental decoder for messages that are each prefixed with their length as a {@link Varint}, the framing that
 * most libp2p protocols use. Use one instance for each stream. This class is not thread-safe.
 */
public final class LengthPrefixed {
    private final int bytesMax;
    private final VarintDecoder prefix = VarintDecoder.minimal();
    private byte @Nullable [] message;
    private int messageBytes;

    /**
     * Creates a decoder.
     *
     * @param bytesMax the maximum length of a message in bytes, excluding the prefix
     */
    public LengthPrefixed(int bytesMax) {
        this.bytesMax = bytesMax;
    }

    /** Returns a buffer that contains the length prefix followed by {@code message}. */
    public static ByteBuffer framed(Bytes message) {
        byte[] length = Varint.encode(message.length());
        return ByteBuffer.allocate(length.length + message.length())
                .put(length)
                .put(message.backingArray())
                .flip();
    }

    /**
     * Consumes bytes from {@code data} until a message is complete. Any bytes after that message remain in the buffer.
     *
     * @return the message, or null if more bytes are needed
     * @throws IllegalArgumentException if the length prefix is malformed or exceeds the maximum
     */
    public @Nullable Bytes read(ByteBuffer data) {
        while (message == null) {
            if (!data.hasRemaining()) {
                return null;
            }
            if (prefix.add(data.get())) {
                long bytes = prefix.value();
                if (bytes > bytesMax) {
                    throw new IllegalArgumentException(
                            "a message of " + bytes + " bytes exceeds the limit of " + bytesMax);
                }
                messageBytes = 0;
                message = new byte[(int) bytes];
            }
        }
        byte[] whole = message;
        int bytes = Math.min(whole.length - messageBytes, data.remaining());
        data.get(whole, messageBytes, bytes);
        messageBytes += bytes;
        if (messageBytes < whole.length) {
            return null;
        }
        message = null;
        return Bytes.wrap(whole);
    }
}
