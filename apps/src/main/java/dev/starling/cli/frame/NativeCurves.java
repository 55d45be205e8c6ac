package dev.starling.cli.frame;

import dev.starling.identity.CurveProvider;
import org.conscrypt.Conscrypt;

/**
 * Loads BoringSSL's elliptic curves if Conscrypt has a native library for this machine. They affect only speed;
 * {@code starling bench srp} reports which provider is used.
 */
public final class NativeCurves {
    private NativeCurves() {}

    /** Loads the library only under load, because most commands end before it would pay off. */
    public static void loadWhenBusy() {
        CurveProvider.onHeavyUse(
                () -> Thread.ofPlatform().daemon().name("curves").start(NativeCurves::load));
    }

    /** Loads the library, which takes a few tenths of a second. */
    private static void load() {
        try {
            if (Conscrypt.isAvailable()) {
                CurveProvider.use(Conscrypt.newProvider());
            }
        } catch (LinkageError | IllegalArgumentException unusable) {
            // Some JDKs refuse a provider that is not signed.
        }
    }
}
