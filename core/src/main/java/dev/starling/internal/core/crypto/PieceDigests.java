package dev.starling.internal.core.crypto;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.Provider;
import org.jspecify.annotations.Nullable;

/** Creates the SHA-1 digests of torrent pieces, and lets the command line switch to a native provider during a large download. */
public final class PieceDigests {
    /** A smaller torrent is complete before a native library would have been loaded. */
    private static final int BUSY_AFTER_PIECES = 32;

    private static volatile @Nullable Provider provider;
    private static volatile @Nullable Runnable onHeavyUse;
    private static int pieces;

    private PieceDigests() {}

    /** Sets a callback for the time when many pieces have been hashed. It must not block, and racing threads may each run it. */
    public static void onHeavyUse(Runnable callback) {
        onHeavyUse = callback;
    }

    /** Uses a provider of SHA-1 from now on. */
    public static void use(Provider faster) {
        provider = faster;
    }

    public static MessageDigest newSha1() {
        Runnable callback = onHeavyUse;
        if (callback != null && ++pieces >= BUSY_AFTER_PIECES) {
            onHeavyUse = null;
            callback.run();
        }
        Provider chosen = provider;
        try {
            return chosen == null ? JdkCrypto.digest("SHA-1") : MessageDigest.getInstance("SHA-1", chosen);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException(missing);
        }
    }
}
