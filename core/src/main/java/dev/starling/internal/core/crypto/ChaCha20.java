package dev.starling.internal.core.crypto;

import org.bouncycastle.crypto.engines.ChaChaEngine;
import org.bouncycastle.util.Pack;

/**
 * The ChaCha20 key stream (RFC 8439 §2.4) of one short message with a Noise nonce. It uses BouncyCastle's block function,
 * because initialising a JDK cipher takes longer than computing a few blocks.
 */
final class ChaCha20 {
    private static final int BLOCK_BYTES = 64;
    private static final int ROUNDS = 20;
    private static final int BLOCK_COUNTER = 12;

    /** Starts with the constant "expand 32-byte k". */
    private final int[] state = {0x61707865, 0x3320646e, 0x79622d32, 0x6b206574, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0};

    private final int[] block = new int[16];

    ChaCha20(byte[] key, long nonce) {
        Pack.littleEndianToInt(key, 0, state, 4, 8);
        state[14] = (int) nonce;
        state[15] = (int) (nonce >>> 32);
    }

    /** Returns the authenticator whose key is the first half of block 0 (§2.6). */
    Poly1305 authenticator() {
        computeBlock(0);
        return new Poly1305(word(0), word(2), word(4), word(6));
    }

    private long word(int at) {
        return Integer.toUnsignedLong(block[at]) | (long) block[at + 1] << 32;
    }

    /** Encrypts or decrypts the message, starting with block 1. The two ranges may overlap. */
    void apply(byte[] in, int from, int length, byte[] out, int to) {
        System.arraycopy(in, from, out, to, length);
        for (int done = 0; done < length; done += BLOCK_BYTES) {
            computeBlock(1 + done / BLOCK_BYTES);
            int count = Math.min(BLOCK_BYTES, length - done);
            for (int i = 0; i < count; i++) {
                out[to + done + i] ^= (byte) (block[i >> 2] >>> (8 * (i & 3)));
            }
        }
    }

    private void computeBlock(int number) {
        state[BLOCK_COUNTER] = number;
        ChaChaEngine.chachaCore(ROUNDS, state, block);
    }
}
