package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import java.security.GeneralSecurityException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Password-based encryption with AES-256-GCM. The key is derived with PBKDF2-HMAC-SHA-256 and 100,000 iterations, which
 * browsers also support. Key derivation is deliberately slow, so create one instance for each password and reuse it.
 * Instances are thread-safe.
 */
public final class PasswordSeal {
    /** The length of a nonce in bytes. The caller must choose a random nonce for each message. */
    public static final int IV_BYTES = 12;

    private static final int TAG_BITS = 128;

    private final byte[] key;

    /** A cipher for the next decryption. Encryption cannot share one, because a cipher rejects the nonce that it used last. */
    private final AtomicReference<@Nullable Cipher> spare = new AtomicReference<>();

    /**
     * Derives the key, which is slow.
     *
     * @param salt a value that separates different uses of one password, such as the name of a room
     */
    public PasswordSeal(String password, String salt) {
        key = StretchedKeys.pbkdf2(password, salt);
    }

    /** Returns the derived 32-byte secret key. */
    public Bytes key() {
        return Bytes.of(key);
    }

    /**
     * Encrypts {@code message} and returns the ciphertext followed by a 16-byte authentication tag.
     *
     * @param iv a random nonce of {@link #IV_BYTES} bytes that is used only once
     */
    public byte[] seal(byte[] iv, byte[] message) {
        try {
            return init(JdkCrypto.cipher(JdkCrypto.AES_GCM), Cipher.ENCRYPT_MODE, iv)
                    .doFinal(message);
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }

    /** Decrypts a message. Returns empty if it was encrypted with another password or has been modified. */
    public Optional<byte[]> open(byte[] iv, byte[] sealed) {
        try {
            Cipher taken = spare.getAndSet(null);
            Cipher cipher = taken == null ? JdkCrypto.cipher(JdkCrypto.AES_GCM) : taken;
            byte[] message = init(cipher, Cipher.DECRYPT_MODE, iv).doFinal(sealed);
            spare.set(cipher);
            return Optional.of(message);
        } catch (GeneralSecurityException anotherPassword) {
            return Optional.empty();
        }
    }

    private Cipher init(Cipher cipher, int mode, byte[] iv) throws GeneralSecurityException {
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, iv));
        return cipher;
    }
}
