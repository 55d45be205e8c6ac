package dev.starling.cli.frame;

import dev.starling.identity.CurveProvider;
import dev.starling.internal.core.crypto.PieceDigests;
import java.security.Provider;
import java.util.function.Consumer;
import org.conscrypt.Conscrypt;

/**
 * Loads BoringSSL if Conscrypt has a native library for this machine. It affects only speed, and it is loaded only under load, because
 * most commands end before it would pay off. {@code starling bench srp} reports which provider computes the curves.
 */
public final class NativeCrypto {
    private NativeCrypto() {}

    public static void loadCurvesWhenBusy() {
        CurveProvider.onHeavyUse(() -> loadInBackground(CurveProvider::use));
    }

    public static void loadSha1WhenBusy() {
        PieceDigests.onHeavyUse(() -> loadInBackground(PieceDigests::use));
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
