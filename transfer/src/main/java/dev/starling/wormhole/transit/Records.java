package dev.starling.wormhole.transit;

import dev.starling.identity.SecretBox;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** One direction of a connection on which files travel: sealed pieces that are numbered, so that none can be left out, repeated or moved. */
public final class Records {
    /** Before each: how long it is. */
    public static final int LENGTH_BYTES = 4;
    /** What the protocol advises; senders use 16 KiB. */
    public static final int BYTES_MAX = 64 << 20;

    private static final int NUMBER_AT = SecretBox.NONCE_BYTES - Long.BYTES;

    private final SecretBox box;
    private long number;

    Records(byte[] key) {
        this(key, 0);
    }

    /** @param number of the next record */
    Records(byte[] key, long number) {
        box = new SecretBox(key);
        this.number = number;
    }

    private byte[] next() {
        byte[] nonce = new byte[SecretBox.NONCE_BYTES];
        ByteBuffer.wrap(nonce).putLong(NUMBER_AT, number++);
        return nonce;
    }

    /** How long a record is that has so many bytes in it. */
    public static int sealedBytes(int length) {
        return LENGTH_BYTES + SecretBox.OVERHEAD + length;
    }

    /** Seals the next one into {@code out}, with its length before it. */
    public void seal(byte[] in, int from, int length, byte[] out, int to) {
        ByteBuffer.wrap(out).putInt(to, SecretBox.OVERHEAD + length);
        box.seal(next(), in, from, length, out, to + LENGTH_BYTES);
    }

    /** The next one's content; {@code in} is without the length. Null when it is not the next one of the other side. */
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
