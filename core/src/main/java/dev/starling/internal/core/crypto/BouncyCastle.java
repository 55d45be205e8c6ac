package dev.starling.internal.core.crypto;

import org.bouncycastle.crypto.CryptoServicesRegistrar;

/**
 * Initializes BouncyCastle without leaving state on the current thread. The first digest or cipher makes it store copies of its default
 * parameters in a thread-local map. On a container's pooled thread, they would retain the application's class loader.
 */
final class BouncyCastle {
    static {
        DeferredBouncyCastle.end();
        // Without its own copy, a thread gets the same parameters from the global table.
        CryptoServicesRegistrar.clearThreadProperty(CryptoServicesRegistrar.Property.DSA_DEFAULT_PARAMS);
        CryptoServicesRegistrar.clearThreadProperty(CryptoServicesRegistrar.Property.DH_DEFAULT_PARAMS);
    }

    private BouncyCastle() {}

    /** Must precede the construction of any of BouncyCastle's digests, ciphers and signers. Only the first call has an effect. */
    static void initialize() {
        // Calling this method runs the static initializer.
    }
}
