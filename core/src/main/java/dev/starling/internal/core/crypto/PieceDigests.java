package dev.starling.internal.core.crypto;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import org.jspecify.annotations.Nullable;

/** Creates the SHA-1 digests of torrent pieces. On a processor without SHA instructions, the command line chooses a native provider. */
public final class PieceDigests {
    private static volatile @Nullable Provider provider;

    private PieceDigests() {}

    /** Uses a provider of SHA-1 instead of the JDK. */
    public static void use(Provider faster) {
        provider = faster;
    }

    public static MessageDigest newSha1() {
        Provider chosen = provider;
        try {
            return chosen == null ? JdkCrypto.digest("SHA-1") : MessageDigest.getInstance("SHA-1", chosen);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }
}
