package dev.starling.internal.core.crypto;

import dev.starling.core.Bytes;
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

/** Implements {@link dev.starling.identity.CurveProvider}. An instance computes with one provider. All methods are thread-safe. */
public final class NativeCurves {
    /** This many operations take about as long as loading a native library. */
    private static final int BUSY_AFTER = 1_000;

    private static final int KEY_CACHE_SIZE = 1 << 10;
    private static final AtomicLong OPERATIONS = new AtomicLong();
    private static volatile @Nullable NativeCurves inUse;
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

    NativeCurves(Provider provider) {
        this.provider = provider;
    }

    public static void use(Provider provider) {
        NativeCurves tried = new NativeCurves(provider);
        byte[] any = new byte[X25519.KEY_BYTES];
        byte[] signature = Ed25519.sign(any, any);
        if (!Arrays.equals(tried.trySign(any, any), signature)
                || !tried.tryVerify(Ed25519.publicKey(any), any, signature)
                || !tried.tryAgree(any, X25519.publicKey(any), new byte[X25519.KEY_BYTES])) {
            throw new IllegalArgumentException(
                    provider.getName() + " does not support XDH and Ed25519 with raw keys; use Conscrypt");
        }
        inUse = tried;
    }

    public static Optional<String> name() {
        return Optional.ofNullable(inUse).map(used -> used.provider.getName());
    }

    public static void onHeavyUse(Runnable callback) {
        whenBusy = callback;
        OPERATIONS.set(0);
    }

    /** Counts one operation and returns the provider in use, or null if no provider has been set. */
    static @Nullable NativeCurves forOperation() {
        NativeCurves present = inUse;
        Runnable callback = whenBusy;
        if (present == null && callback != null && OPERATIONS.incrementAndGet() == BUSY_AFTER) {
            callback.run();
        }
        return present;
    }

    boolean tryAgree(byte[] secret, byte[] peerPublic, byte[] shared) {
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

    /** Returns the signature, which is the same from every provider, or null if this one cannot sign. */
    byte @Nullable [] trySign(byte[] seed, byte[] message) {
        try {
            Signature signer = Signature.getInstance("Ed25519", provider);
            signer.initSign(KeyFactory.getInstance("Ed25519", provider).generatePrivate(new RawKeySpec(seed)));
            signer.update(message);
            return signer.sign();
        } catch (GeneralSecurityException | RuntimeException refused) {
            return null;
        }
    }

    boolean tryVerify(byte[] publicKey, byte[] message, byte[] signature) {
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
