package dev.starling.internal.libp2p.yamux;

import dev.starling.internal.core.encoding.Varint;
import dev.starling.internal.core.util.VarintDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes multistream-select messages, which consist of a varint length and a line of text that ends with a
 * line feed.
 */
final class MultistreamCodec {
    /** The maximum length of a line including its line feed, in bytes. */
    static final int LINE_MAX = 1024;

    static final String HEADER = "/multistream/1.0.0";
    static final String REFUSAL = "na";

    /** Thrown for a line that violates the protocol. */
    static final class MalformedLineException extends Exception {
        private static final long serialVersionUID = 1;

        MalformedLineException(String message) {
            super(message);
        }
    }

    /** Every permitted length fits into two bytes. */
    private static final int PREFIX_BYTES_MAX = 2;

    private static final int CAPACITY_MIN = 64;
    private static final byte[] NOTHING = {};

    /**
     * The buffer grows with the received data and is released after each line, because a machine lives as long as its
     * stream.
     */
    private byte[] line = NOTHING;

    private final VarintDecoder prefix = VarintDecoder.minimal(PREFIX_BYTES_MAX);
    private int bytesRead;
    /** The length of the current line, or 0 while its prefix is incomplete. */
    private int length;

    /**
     * Consumes bytes up to the end of one line, and no further.
     *
     * @return the line without its line feed, or null if more bytes are needed
     */
    @Nullable
    String read(ByteBuffer in) throws MalformedLineException {
        while (length == 0 && in.hasRemaining()) {
            readPrefix(in.get());
        }
        if (length == 0) {
            return null;
        }
        int count = Math.min(in.remaining(), length - bytesRead);
        if (bytesRead + count > line.length) {
            int wider = Math.max(CAPACITY_MIN, Math.max(bytesRead + count, 2 * line.length));
            line = Arrays.copyOf(line, Math.min(wider, LINE_MAX));
        }
        in.get(line, bytesRead, count);
        bytesRead += count;
        if (bytesRead < length) {
            return null;
        }
        if (line[length - 1] != '\n') {
            throw new MalformedLineException(
                    "a protocol negotiation line of " + length + " bytes does not end with a line feed");
        }
        String text = new String(line, 0, length - 1, StandardCharsets.UTF_8);
        line = NOTHING;
        bytesRead = 0;
        length = 0;
        return text;
    }

    private void readPrefix(byte next) throws MalformedLineException {
        try {
            if (!prefix.add(next)) {
                return;
            }
        } catch (IllegalArgumentException e) {
            throw invalidLength(String.valueOf(e.getMessage()));
        }
        if (prefix.value() < 1 || prefix.value() > LINE_MAX) {
            throw invalidLength("it is " + prefix.value());
        }
        length = (int) prefix.value();
    }

    private static MalformedLineException invalidLength(String reason) {
        return new MalformedLineException(
                "the length of a protocol negotiation line must be from 1 to " + LINE_MAX + ", but " + reason);
    }

    /**
     * Encodes a line for the wire.
     *
     * @throws IllegalArgumentException if the text is empty, is too long or contains a line feed
     */
    static byte[] write(String text) {
        byte[] bytes = (text + "\n").getBytes(StandardCharsets.UTF_8);
        if (bytes.length > LINE_MAX || text.isEmpty() || text.indexOf('\n') >= 0) {
            throw new IllegalArgumentException("cannot negotiate \"" + text + "\": a protocol id must have 1 to "
                    + (LINE_MAX - 1) + " bytes and no line feed");
        }
        byte[] prefix = Varint.encode(bytes.length);
        byte[] message = new byte[prefix.length + bytes.length];
        System.arraycopy(prefix, 0, message, 0, prefix.length);
        System.arraycopy(bytes, 0, message, prefix.length, bytes.length);
        return message;
    }
}
