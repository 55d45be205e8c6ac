package dev.starling.identity;

import dev.starling.core.Bytes;
import dev.starling.identity.simulation.ResultCache;
import java.security.GeneralSecurityException;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

/**
 * Derives keys from secrets that may be guessable, with PBKDF2-HMAC-SHA-256 (RFC 8018 §5.2) and 100,000 iterations. A
 * derivation takes tens of milliseconds, so the process remembers recent results. This class is thread-safe.
 */
public final class StretchedKeys {
    private static final int ITERATIONS = 100_000;
    private static final int KEY_BITS = 256;
    private static final ResultCache<Bytes> RECENT = new ResultCache<>(16_384);

    private StretchedKeys() {}

    /**
     * Returns the 32-byte key for a secret.
     *
     * @param salt a nonempty text that names the purpose of the key and the thing that it protects
     */
    public static Bytes derive(String secret, String salt) {
        byte[] password = Bytes.utf8(secret).backingArray();
        byte[] saltBytes = Bytes.utf8(salt).backingArray();
        Bytes inputs = Bytes.wrap(Hashes.sha256(Hashes.sha256(password), saltBytes));
        return RECENT.get(inputs, () -> pbkdf2(secret, saltBytes));
    }

    private static Bytes pbkdf2(String secret, byte[] salt) {
        try {
            return Bytes.wrap(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256", "SunJCE")
                    .generateSecret(new PBEKeySpec(secret.toCharArray(), salt, ITERATIONS, KEY_BITS))
                    .getEncoded());
        } catch (GeneralSecurityException everyJdkHasIt) {
            throw new IllegalStateException(everyJdkHasIt);
        }
    }
}
