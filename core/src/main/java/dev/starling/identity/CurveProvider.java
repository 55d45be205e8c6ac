package dev.starling.identity;

import dev.starling.internal.core.crypto.NativeCurves;
import java.security.Provider;
import java.util.Optional;

/**
 * An optional, process-wide security provider that speeds up X25519 key agreement and Ed25519 signatures. Only its
 * successful results are used, and BouncyCastle decides every case that it rejects. Results therefore do not depend on
 * the provider, and simulations remain reproducible (docs/adr/0003). All methods are thread-safe.
 */
public final class CurveProvider {
    private CurveProvider() {}

    /**
     * Uses the given provider from now on, for example {@code Conscrypt.newProvider()}. It does not need to be
     * registered with the JDK.
     *
     * @throws IllegalArgumentException unless it supports XDH and Ed25519 with keys in the "raw" format
     */
    public static void use(Provider provider) {
        NativeCurves.use(provider);
    }

    /** Returns the name of the provider in use, or empty if no provider has been set. */
    public static Optional<String> name() {
        return NativeCurves.name();
    }

    /**
     * Sets a callback that runs once, when the process has performed enough operations without a provider that loading
     * one is worthwhile. The callback runs on the thread that performs that operation, which may be an event loop, so
     * it must not block.
     */
    public static void onHeavyUse(Runnable callback) {
        NativeCurves.onHeavyUse(callback);
    }
}
