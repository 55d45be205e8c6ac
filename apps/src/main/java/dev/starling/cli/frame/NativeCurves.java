package dev.starling.cli.frame;

import dev.starling.identity.CurveProvider;
import org.conscrypt.Conscrypt;

/** BoringSSL's curves, where Conscrypt has a library for this machine. Only speed depends on them; {@code starling bench srp} says which are used. */
public final class NativeCurves {
    private NativeCurves() {}

    /** Most commands are over before it would pay. */
    public static void loadWhenBusy() {
        CurveProvider.whenBusy(() -> Thread.ofPlatform().daemon().name("curves").start(NativeCurves::load));
    }

    /** Takes some tenths of a second. */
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
