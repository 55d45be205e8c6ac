package dev.starling.identity;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Ed25519;
import dev.starling.internal.core.crypto.X25519;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Provider;
import java.security.Signature;
import java.security.spec.EncodedKeySpec;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;
import javax.crypto.KeyAgreement;
import org.jspecify.annotations.Nullable;

/**
 * An optional, process-wide security provider that speeds up X25519 key agreement and Ed25519 verification. Only its
 * successful results are used, and BouncyCastle decides every case that it rejects. Results therefore do not depend on
 * the provider, and simulations remain reproducible (docs/adr/0003). All methods are thread-safe.
 */
public final class CurveProvider {
    /** This many operations take about as long as loading a native library. */
    private static final int BUSY_AFTER = 1_000;

    private static final int KEY_CACHE_SIZE = 1 << 10;
    private static final AtomicLong OPERATIONS = new AtomicLong();
    private static volatile @Nullable CurveProvider inUse;
    private static volatile @Nullable Runnable whenBusy;

    private record CachedKey(Bytes raw, java.security.PublicKey key) {}

    private static final class RawKeySpec extends EncodedKeySpec {
        RawKeySpec(byte[] key) {
            super(key);
        }

        @Override
        public String getFormat() {
            return "raw";
        }
    }

    private final Provider provider;

    /** A cache of recently validated keys, indexed by hash code. */
    private final AtomicReferenceArray<@Nullable CachedKey> keyCache = new AtomicReferenceArray<>(KEY_CACHE_SIZE);

    CurveProvider(Provider provider) {
        this.provider = provider;
    }

    /**
     * Uses the given provider from now on, for example {@code Conscrypt.newProvider()}. It does not need to be
     * registered with the JDK.
     *
     * @throws IllegalArgumentException unless it supports XDH and Ed25519 with keys in the "raw" format
     */
    public static void use(Provider provider) {
        CurveProvider tried = new CurveProvider(provider);
        byte[] any = new byte[X25519.KEY_BYTES];
        if (!tried.tryVerify(Ed25519.publicKey(any), any, Ed25519.sign(any, any))
                || !tried.tryAgree(any, X25519.publicKey(any), new byte[X25519.KEY_BYTES])) {
            throw new IllegalArgumentException(
                    provider.getName() + " does not support XDH and Ed25519 with raw keys; use Conscrypt");
        }
        inUse = tried;
    }

    /** Returns the name of the provider in use, or empty if no provider has been set. */
    public static Optional<String> name() {
        return Optional.ofNullable(inUse).map(used -> used.provider.getName());
    }

    /**
     * Sets a callback that runs once, when the process has performed enough operations without a provider that loading
     * one is worthwhile. The callback runs on the thread that performs that operation, which may be an event loop, so
     * it must not block.
     */
    public static void onHeavyUse(Runnable callback) {
        whenBusy = callback;
        OPERATIONS.set(0);
    }

    /** Counts one operation and returns the provider in use, or null if no provider has been set. */
    public static @Nullable CurveProvider forOperation() {
        CurveProvider present = inUse;
        Runnable callback = whenBusy;
        if (present == null && callback != null && OPERATIONS.incrementAndGet() == BUSY_AFTER) {
            callback.run();
        }
        return present;
    }

    public boolean tryAgree(byte[] secret, byte[] peerPublic, byte[] shared) {
        try {
            KeyFactory keys = KeyFactory.getInstance("XDH", provider);
            KeyAgreement agreement = KeyAgreement.getInstance("XDH", provider);
            agreement.init(keys.generatePrivate(new RawKeySpec(secret)));
            agreement.doPhase(keys.generatePublic(new RawKeySpec(peerPublic)), true);
            agreement.generateSecret(shared, 0);
            return !org.bouncycastle.util.Arrays.areAllZeroes(shared, 0, shared.length);
        } catch (GeneralSecurityException | RuntimeException refused) {
            return false;
        }
    }

    public boolean tryVerify(byte[] publicKey, byte[] message, byte[] signature) {
        try {
            int slot = Arrays.hashCode(publicKey) & (KEY_CACHE_SIZE - 1);
            CachedKey cached = keyCache.get(slot);
            if (cached == null || !Arrays.equals(cached.raw.backingArray(), publicKey)) {
                // BoringSSL accepts small-order keys, for which anyone can forge signatures.
                if (!org.bouncycastle.math.ec.rfc8032.Ed25519.validatePublicKeyPartial(publicKey, 0)) {
                    return false;
                }
                cached = new CachedKey(
                        Bytes.wrap(publicKey.clone()),
                        KeyFactory.getInstance("Ed25519", provider).generatePublic(new RawKeySpec(publicKey)));
                keyCache.set(slot, cached);
            }
            Signature check = Signature.getInstance("Ed25519", provider);
            check.initVerify(cached.key);
            check.update(message);
            return check.verify(signature);
        } catch (GeneralSecurityException | RuntimeException refused) {
            return false;
        }
    }
}
