package dev.starling.identity;

import dev.starling.core.Bytes;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.util.Optional;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * AES-256-GCM under a key that is made from a password: PBKDF2 with HMAC-SHA-256 and 100,000 rounds, as browsers have it. Slow on purpose;
 * make one for a password and keep it.
 */
public final class PasswordSeal {
    /** The length of a nonce, which is drawn at random for each message. */
    public static final int IV_BYTES = 12;

    private static final String CIPHER = "AES/GCM/NoPadding";
    private static final int KEY_BITS = 256;
    private static final int TAG_BITS = 128;
    private static final int ROUNDS = 100_000;

    private final byte[] key;

    /** Asking all providers for each message would take longer than sealing it. */
    private final Provider provider;

    /** @param salt what tells the uses of one password apart, such as the name of a room */
    public PasswordSeal(String password, String salt) {
        PKCS5S2ParametersGenerator generator = new PKCS5S2ParametersGenerator(new SHA256Digest());
        generator.init(Bytes.utf8(password).toArray(), Bytes.utf8(salt).toArray(), ROUNDS);
        key = ((KeyParameter) generator.generateDerivedParameters(KEY_BITS)).getKey();
        try {
            provider = Cipher.getInstance(CIPHER).getProvider();
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }

    public Bytes key() {
        return Bytes.of(key);
    }

    /** The message encrypted, and 16 bytes that authenticate it. */
    public byte[] seal(byte[] iv, byte[] message) {
        try {
            return cipher(Cipher.ENCRYPT_MODE, iv).doFinal(message);
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }

    /** Empty where it was sealed with another password, or altered. */
    public Optional<byte[]> open(byte[] iv, byte[] sealed) {
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, iv).doFinal(sealed));
        } catch (GeneralSecurityException anotherPassword) {
            return Optional.empty();
        }
    }

    private Cipher cipher(int mode, byte[] iv) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance(CIPHER, provider);
        cipher.init(mode, new SecretKeySpec(key, "AES"), new GCMParameterSpec(TAG_BITS, iv));
        return cipher;
    }
}
