package dev.starling.identity;

import dev.starling.internal.core.crypto.NativeCurves;
import java.security.Provider;
import java.util.Optional;

/**
 * An optional, process-wide security provider that speeds up X25519 key agreement and Ed25519 verification. Results do
 * not depend on the provider, so simulations remain reproducible (docs/adr/0003). All methods are thread-safe.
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
}
