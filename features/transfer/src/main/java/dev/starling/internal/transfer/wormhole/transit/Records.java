package dev.starling.internal.transfer.wormhole.transit;

import dev.starling.internal.core.crypto.SecretBox;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * One direction of a transit connection. Its records are encrypted and numbered, so that none can be dropped, repeated
 * or reordered.
 */
public final class Records {
    /** The size of the length prefix of a record. */
    public static final int LENGTH_BYTES = 4;
    /** The maximum record size that the protocol recommends. Senders use 16 KiB. */
    public static final int BYTES_MAX = 64 << 20;

    private static final int NUMBER_AT = SecretBox.NONCE_BYTES - Long.BYTES;

    private final SecretBox box;
    private long number;

    /**
     * Creates a direction.
     *
     * @param number the sequence number of the next record
     */
    Records(byte[] key, long number) {
        box = new SecretBox(key);
        this.number = number;
    }

    private byte[] next() {
        byte[] nonce = new byte[SecretBox.NONCE_BYTES];
        ByteBuffer.wrap(nonce).putLong(NUMBER_AT, number++);
        return nonce;
    }

    /** Returns the size of a record with {@code length} bytes of content. */
    public static int sealedBytes(int length) {
        return LENGTH_BYTES + SecretBox.OVERHEAD + length;
    }

    /** Encrypts the next record into {@code out}, including its length prefix. */
    public void seal(byte[] in, int from, int length, byte[] out, int to) {
        ByteBuffer.wrap(out).putInt(to, SecretBox.OVERHEAD + length);
        box.seal(next(), in, from, length, out, to + LENGTH_BYTES);
    }

    /** Decrypts the next record, given without its length prefix. Returns null if it is forged or out of order. */
    public byte @Nullable [] open(byte[] in) {
        byte[] nonce = next();
        for (int i = 0; i < nonce.length; i++) {
            if (in.length <= i || in[i] != nonce[i]) {
                return null;
            }
        }
        return box.open(in);
    }
}
