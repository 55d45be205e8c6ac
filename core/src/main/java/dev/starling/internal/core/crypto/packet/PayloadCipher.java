package dev.starling.internal.core.crypto.packet;

import dev.starling.internal.core.crypto.JdkCrypto;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/** The AEAD of one direction and key phase (RFC 9001 §5.3). A packet's header is the associated data. Not thread-safe. */
public final class PayloadCipher {
    public static final int IV_BYTES = 12;
    public static final int TAG_BYTES = 16;

    private final boolean aes;
    private final SecretKeySpec key;
    private final ByteBuffer nonce;
    private final long ivSuffix;
    private @Nullable Cipher cipher;

    public PayloadCipher(CipherSuite suite, byte[] key, byte[] iv) {
        aes = suite == CipherSuite.AES_128_GCM;
        this.key = suite.key(key);
        nonce = ByteBuffer.wrap(iv.clone());
        ivSuffix = nonce.getLong(IV_BYTES - Long.BYTES);
    }

    /** Encrypts the bytes from {@code payload} to {@code end} in place, and appends the tag. */
    public void encrypt(long number, byte[] packet, int start, int payload, int end) {
        try {
            Cipher ready = init(Cipher.ENCRYPT_MODE, number);
            ready.updateAAD(packet, start, payload - start);
            ready.doFinal(packet, payload, end - payload, packet, payload);
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException("cannot encrypt packet " + number, broken);
        }
    }

    /**
     * Decrypts the bytes from {@code payload} to {@code end}, which include the tag, into another array.
     *
     * @return the length of the plaintext, or -1 if the packet is not authentic
     */
    public int decrypt(long number, byte[] packet, int start, int payload, int end, byte[] plaintext) {
        try {
            Cipher ready = init(Cipher.DECRYPT_MODE, number);
            ready.updateAAD(packet, start, payload - start);
            return ready.doFinal(packet, payload, end - payload, plaintext, 0);
        } catch (AEADBadTagException forged) {
            return -1;
        } catch (GeneralSecurityException broken) {
            throw new IllegalStateException("cannot decrypt packet " + number, broken);
        }
    }

    private Cipher init(int mode, long number) throws GeneralSecurityException {
        if (cipher == null) {
            cipher = JdkCrypto.cipher(aes ? JdkCrypto.AES_GCM : "ChaCha20-Poly1305");
        }
        byte[] bytes = nonce.putLong(IV_BYTES - Long.BYTES, ivSuffix ^ number).array();
        cipher.init(mode, key, aes ? new GCMParameterSpec(Byte.SIZE * TAG_BYTES, bytes) : new IvParameterSpec(bytes));
        return cipher;
    }
}
