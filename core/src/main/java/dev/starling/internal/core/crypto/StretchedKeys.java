package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.simulation.ResultCache;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.generators.PKCS5S2ParametersGenerator;
import org.bouncycastle.crypto.params.KeyParameter;

/**
 * Derives keys from secrets that may be guessable, with PBKDF2-HMAC-SHA-256 (RFC 8018 §5.2) and 100,000 iterations. A
 * derivation takes tens of milliseconds, so the process remembers recent results. This class is thread-safe.
 */
public final class StretchedKeys {
    static {
        BouncyCastle.initialize();
    }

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
        return RECENT.get(inputs, () -> Bytes.wrap(pbkdf2(secret, salt)));
    }

    /** Derives a key without remembering it. The JDK's implementation refuses an empty salt, which browsers accept. */
    static byte[] pbkdf2(String secret, String salt) {
        PKCS5S2ParametersGenerator generator = new PKCS5S2ParametersGenerator(new SHA256Digest());
        generator.init(Bytes.utf8(secret).toArray(), Bytes.utf8(salt).toArray(), ITERATIONS);
        return ((KeyParameter) generator.generateDerivedParameters(KEY_BITS)).getKey();
    }
}
