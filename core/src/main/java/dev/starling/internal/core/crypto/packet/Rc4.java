package dev.starling.internal.core.crypto.packet;

import dev.starling.internal.core.crypto.JdkCrypto;
import java.security.GeneralSecurityException;
import javax.crypto.Cipher;
import javax.crypto.spec.SecretKeySpec;

/** The JDK's RC4 as BitTorrent's MSE uses it, without the beginning of its key stream. It is cryptographically broken and serves only for obfuscation. */
public final class Rc4 {
    private static final String ALGORITHM = "ARCFOUR";
    private static final int SKIPPED_BYTES = 1024;

    private final Cipher cipher;

    /** Creates the cipher of one direction. */
    public Rc4(byte[] key) {
        try {
            cipher = JdkCrypto.cipher(ALGORITHM);
            cipher.init(Cipher.ENCRYPT_MODE, new SecretKeySpec(key, ALGORITHM));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JVM has no RC4, which BitTorrent's stream encryption needs", e);
        }
        apply(new byte[SKIPPED_BYTES], 0, SKIPPED_BYTES);
    }

    /** Encrypts or decrypts in place. */
    public void apply(byte[] data, int from, int to) {
        try {
            cipher.update(data, from, to - from, data, from);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("a stream cipher's output is as long as its input", e);
        }
    }
}
