package dev.starling.internal.core.crypto;

import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Cipher;

/**
 * Creates the JDK's own hashes and ciphers (docs/adr/0003). It names their providers, because one that the application has put first
 * may be slower, accept other input, or be unable to copy a running hash. All methods are thread-safe.
 */
public final class JdkCrypto {
    public static final String AES_GCM = "AES/GCM/NoPadding";

    /** The provider of RSA keys and signatures. */
    static final String RSA_PROVIDER = "SunRsaSign";

    private JdkCrypto() {}

    public static MessageDigest digest(String algorithm) {
        try {
            return MessageDigest.getInstance(algorithm, "SUN");
        } catch (GeneralSecurityException e) {
            throw missing(algorithm, "SUN", e);
        }
    }

    /** Copies a digest of this class with its state, which takes less time than creating one. */
    static MessageDigest copy(MessageDigest digest) {
        try {
            return (MessageDigest) digest.clone();
        } catch (CloneNotSupportedException e) {
            throw new IllegalStateException(e);
        }
    }

    public static Cipher cipher(String transformation) {
        try {
            return Cipher.getInstance(transformation, "SunJCE");
        } catch (GeneralSecurityException e) {
            throw missing(transformation, "SunJCE", e);
        }
    }

    /**
     * Makes the JDK read its cryptographic policy now. It reads those files once, and if no file descriptor is free at that time, every
     * cipher fails for the rest of the process.
     */
    public static void loadPolicy() {
        try {
            Cipher.getMaxAllowedKeyLength("AES");
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static IllegalStateException missing(String algorithm, String provider, Exception cause) {
        return new IllegalStateException(
                "Starling needs " + algorithm + " from the JDK's security provider " + provider
                        + "; keep that provider registered, at any position",
                cause);
    }
}
