package dev.starling.internal.core.crypto;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * AES-128-GCM with a fixed key and TLS 1.3 nonces (RFC 8446 §5.3): the big-endian sequence number XORed with a secret
 * IV. The JDK cipher is created on first use and reinitialised with a new nonce for each message. {@link #releaseCipher()}
 * releases its tables while a connection is idle. This class is not thread-safe.
 */
public final class AesGcm {
    /** The length of a key, in bytes. */
    public static final int KEY_BYTES = 16;

    /** The length of the IV from which nonces are derived, in bytes. */
    public static final int IV_BYTES = 12;

    /** The length of the authentication tag that follows each ciphertext, in bytes. */
    public static final int TAG_BYTES = 16;

    private final byte[] key;
    private final byte[] iv;
    private @Nullable Cipher cipher;
    private @Nullable SecretKeySpec secret;

    /**
     * Creates a cipher with copies of the given key and IV.
     *
     * @throws IllegalArgumentException if their lengths are not {@link #KEY_BYTES} and {@link #IV_BYTES}
     */
    public AesGcm(byte[] key, byte[] iv) {
        if (key.length != KEY_BYTES || iv.length != IV_BYTES) {
            throw new IllegalArgumentException("an AES-GCM key must have " + KEY_BYTES + " bytes and its IV " + IV_BYTES
                    + ", not " + key.length + " and " + iv.length);
        }
        this.key = key.clone();
        this.iv = iv.clone();
    }

    /**
     * Encrypts {@code length} bytes of {@code in}, starting at index {@code from}, and writes the ciphertext and the
     * tag to {@code out} at index {@code to}. Both may be the same array if {@code from} equals {@code to}. Never
     * encrypt twice with the same sequence number.
     *
     * @param adFrom the index in {@code ad} at which the associated data starts
     * @return the number of bytes written, {@code length + TAG_BYTES}
     * @throws IndexOutOfBoundsException if an array is too short
     */
    public int seal(
            long sequence, byte[] ad, int adFrom, int adLength, byte[] in, int from, int length, byte[] out, int to) {
        if (to < 0 || out.length - to < length + TAG_BYTES) {
            throw new IndexOutOfBoundsException(
                    length + TAG_BYTES + " bytes do not fit in the output array at offset " + to);
        }
        try {
            AesWarmUp.onRecord(length);
            Cipher ready = init(Cipher.ENCRYPT_MODE, sequence);
            ready.updateAAD(ad, adFrom, adLength);
            return ready.doFinal(in, from, length, out, to);
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException(
                    "AES-GCM encryption failed for the message with sequence number " + sequence, broken);
        }
    }

    /**
     * Decrypts {@code length} bytes of {@code in}, which end with the tag, and writes the plaintext to {@code out} at
     * index {@code to}. {@code out} must be a different array with room for the plaintext.
     *
     * @param adFrom the index in {@code ad} at which the associated data starts
     * @return the length of the plaintext, or −1 if authentication fails, in which case the content of {@code out} must
     *     not be used
     */
    public int open(
            long sequence, byte[] ad, int adFrom, int adLength, byte[] in, int from, int length, byte[] out, int to) {
        if (length < TAG_BYTES) {
            return -1;
        }
        try {
            AesWarmUp.onRecord(length);
            Cipher ready = init(Cipher.DECRYPT_MODE, sequence);
            ready.updateAAD(ad, adFrom, adLength);
            return ready.doFinal(in, from, length, out, to);
        } catch (GeneralSecurityException altered) {
            return -1;
        }
    }

    /** Releases the JDK cipher to save memory. The next message creates it again from the key. */
    public void releaseCipher() {
        cipher = null;
        secret = null;
    }

    private Cipher init(int mode, long sequence) throws GeneralSecurityException {
        Cipher ready = cipher;
        SecretKeySpec keySpec = secret;
        if (ready == null || keySpec == null) {
            ready = JdkCrypto.cipher(JdkCrypto.AES_GCM);
            keySpec = new SecretKeySpec(key, "AES");
            cipher = ready;
            secret = keySpec;
        }
        byte[] nonce = Arrays.copyOf(iv, IV_BYTES);
        for (int i = 0; i < Long.BYTES; i++) {
            nonce[IV_BYTES - 1 - i] ^= (byte) (sequence >>> (8 * i));
        }
        ready.init(mode, keySpec, new GCMParameterSpec(8 * TAG_BYTES, nonce));
        return ready;
    }
}
