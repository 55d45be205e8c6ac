package dev.starling.internal.core.crypto;

import dev.starling.internal.core.crypto.simulation.SimulationScope;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.ChaCha20ParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The ChaCha20-Poly1305 AEAD (RFC 8439) with a fixed key and Noise nonces: four zero bytes followed by a 64-bit
 * little-endian counter (Noise revision 34, §12.3).
 *
 * <p>This class is thread-safe. It uses thread-local JDK ciphers, so a message allocates little more than its nonce.
 * The JDK's Poly1305 is fast only with vector instructions that many processors lack. On those processors, this class
 * combines the JDK's ChaCha20 with its own {@link Poly1305} (see {@link #useJdkPoly1305}).
 */
public final class ChaCha20Poly1305 {
    /** The length of a key, in bytes. */
    public static final int KEY_BYTES = 32;

    /** The length of the authentication tag that follows each ciphertext, in bytes. */
    public static final int TAG_BYTES = 16;

    private static final int NONCE_BYTES = 12;
    private static final int COUNTER_AT = 4;

    /**
     * All keys on a thread share one cipher, because each message reinitialises it anyway and it is larger than all
     * other state of an idle connection. Each direction has its own, because a JDK cipher refuses to encrypt with the key
     * and nonce that it used last.
     */
    private static final ThreadLocal<Cipher> SEALING = perThread("ChaCha20-Poly1305");

    private static final ThreadLocal<Cipher> OPENING = perThread("ChaCha20-Poly1305");

    /** The stream cipher without authentication. */
    private static final ThreadLocal<Cipher> STREAM = perThread("ChaCha20");

    /** Zeros that yield ChaCha20's first block, half of which is the Poly1305 key (RFC 8439 §2.6). */
    private static final byte[] ZERO_BLOCK = new byte[64];

    private static volatile boolean jdkMacIsFast = true;

    private final SecretKeySpec key;

    /**
     * Creates a cipher with a copy of the given key.
     *
     * @throws IllegalArgumentException if the key is not {@link #KEY_BYTES} bytes long
     */
    public ChaCha20Poly1305(byte[] key) {
        if (key.length != KEY_BYTES) {
            throw new IllegalArgumentException("a ChaCha20 key has " + KEY_BYTES + " bytes, not " + key.length);
        }
        this.key = new SecretKeySpec(key, "ChaCha20");
    }

    /**
     * Selects the Poly1305 implementation for the whole process. Code that can inspect the processor calls this once at
     * startup. The output is the same with either implementation.
     *
     * @param multiplies whether the processor has the vector instructions that make the JDK's Poly1305 fast
     */
    public static void useJdkPoly1305(boolean multiplies) {
        jdkMacIsFast = multiplies;
    }

    private static ThreadLocal<Cipher> perThread(String transformation) {
        return ThreadLocal.withInitial(() -> JdkCrypto.cipher(transformation));
    }

    /**
     * Encrypts {@code length} bytes of {@code in}, starting at index {@code from}, and writes the ciphertext and the
     * tag to {@code out} at index {@code to}. Both may be the same array if {@code from} equals {@code to}. Never
     * encrypt twice with the same counter.
     *
     * @param ad the associated data, which is authenticated but not encrypted
     * @return the number of bytes written, {@code length + TAG_BYTES}
     * @throws IndexOutOfBoundsException if an array is too short
     */
    public int seal(long counter, byte[] ad, byte[] in, int from, int length, byte[] out, int to) {
        if (to < 0 || out.length - to < length + TAG_BYTES) {
            throw new IndexOutOfBoundsException(
                    length + TAG_BYTES + " bytes do not fit in the output array at offset " + to);
        }
        // The JDK's AEAD rejects the key and nonce that it used last, which a repeated simulation presents again.
        if (!jdkMacIsFast || SimulationScope.isActive()) {
            return sealWithOwnMac(counter, ad, in, from, length, out, to);
        }
        try {
            Cipher cipher = SEALING.get();
            init(cipher, Cipher.ENCRYPT_MODE, nonce(counter), ad);
            return cipher.doFinal(in, from, length, out, to);
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException(
                    "ChaCha20-Poly1305 encryption failed for the message with counter " + counter, broken);
        }
    }

    /**
     * Decrypts {@code length} bytes of {@code in}, which end with the tag, and writes the plaintext to {@code out} at
     * index {@code to}. {@code out} must have room for the plaintext.
     *
     * @param ad the associated data that was passed to {@link #seal}
     * @return the length of the plaintext, or −1 if authentication fails, in which case nothing has been written
     */
    public int open(long counter, byte[] ad, byte[] in, int from, int length, byte[] out, int to) {
        if (length < TAG_BYTES) {
            return -1;
        }
        if (!jdkMacIsFast || SimulationScope.isActive()) {
            return openWithOwnMac(counter, ad, in, from, length, out, to);
        }
        try {
            Cipher cipher = OPENING.get();
            init(cipher, Cipher.DECRYPT_MODE, nonce(counter), ad);
            return cipher.doFinal(in, from, length, out, to);
        } catch (GeneralSecurityException altered) {
            return -1;
        }
    }

    private int sealWithOwnMac(long counter, byte[] ad, byte[] in, int from, int length, byte[] out, int to) {
        try {
            Cipher stream = STREAM.get();
            Poly1305 mac = begin(stream, counter);
            stream.doFinal(in, from, length, out, to);
            authenticate(mac, ad, out, to, length);
            mac.tag(out, to + length);
            return length + TAG_BYTES;
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException(
                    "ChaCha20-Poly1305 encryption failed for the message with counter " + counter, broken);
        }
    }

    private int openWithOwnMac(long counter, byte[] ad, byte[] in, int from, int length, byte[] out, int to) {
        int plain = length - TAG_BYTES;
        if (to < 0 || out.length - to < plain) {
            throw new IndexOutOfBoundsException(plain + " bytes do not fit in the output array at offset " + to);
        }
        try {
            Cipher stream = STREAM.get();
            Poly1305 mac = begin(stream, counter);
            authenticate(mac, ad, in, from, plain);
            if (!mac.matches(in, from + plain)) {
                return -1;
            }
            return stream.doFinal(in, from, plain, out, to);
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException(
                    "ChaCha20-Poly1305 decryption failed for the message with counter " + counter, broken);
        }
    }

    /**
     * Initialises the stream cipher, derives the Poly1305 key, and leaves the key stream at the start of the message.
     */
    private Poly1305 begin(Cipher stream, long counter) throws GeneralSecurityException {
        // Both modes give the same key stream, but only this one accepts the key and nonce of the previous message.
        stream.init(Cipher.DECRYPT_MODE, key, new ChaCha20ParameterSpec(nonceBytes(counter), 0));
        return new Poly1305(stream.update(ZERO_BLOCK));
    }

    private static void authenticate(Poly1305 mac, byte[] ad, byte[] sealed, int from, int length) {
        mac.update(ad, 0, ad.length);
        mac.update(sealed, from, length);
        byte[] lengths = new byte[Poly1305.BLOCK_BYTES];
        ByteBuffer.wrap(lengths)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putLong(ad.length)
                .putLong(length);
        mac.update(lengths, 0, lengths.length);
    }

    private static IvParameterSpec nonce(long counter) {
        return new IvParameterSpec(nonceBytes(counter));
    }

    private static byte[] nonceBytes(long counter) {
        byte[] nonce = new byte[NONCE_BYTES];
        for (int i = 0; i < Long.BYTES; i++) {
            nonce[COUNTER_AT + i] = (byte) (counter >>> (8 * i));
        }
        return nonce;
    }

    private void init(Cipher cipher, int mode, IvParameterSpec nonce, byte[] ad) throws GeneralSecurityException {
        cipher.init(mode, key, nonce);
        if (ad.length > 0) {
            cipher.updateAAD(ad);
        }
    }
}
