package dev.starling.cli.frame;

import dev.starling.identity.CurveProvider;
import dev.starling.internal.core.crypto.PieceDigests;
import java.security.Provider;
import java.util.function.Consumer;
import org.conscrypt.Conscrypt;

/**
 * Loads BoringSSL if Conscrypt has a native library for this machine. It affects only speed, and the launcher asks for it only in
 * the commands whose rate depends on it (docs/adr/0003). {@code starling bench srp} reports which provider computes the curves.
 */
public final class NativeCrypto {
    private NativeCrypto() {}

    public static void loadCurves() {
        loadInBackground(CurveProvider::use);
    }

    public static void loadSha1() {
        loadInBackground(PieceDigests::use);
    }

    private static void loadInBackground(Consumer<Provider> user) {
        Thread.ofPlatform().daemon().name("native cryptography").start(() -> load(user));
    }

    /** Loads the library, which takes a few tenths of a second. */
    private static void load(Consumer<Provider> user) {
        try {
            if (Conscrypt.isAvailable()) {
                user.accept(Conscrypt.newProvider());
            }
        } catch (LinkageError | IllegalArgumentException unusable) {
            // Some JDKs refuse a provider that is not signed.
        }
    }
}
