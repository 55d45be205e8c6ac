package dev.starling.identity;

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

/**
 * A faster way to agree by X25519 and to verify by Ed25519, for the whole process. Only its successes count: whatever it refuses is decided by
 * BouncyCastle. So no answer depends on whether it is there, and a seed gives the same run (docs/adr/0003).
 */
public final class CurveProvider {
    /** So many operations take about as long as loading a native library. */
    private static final int BUSY_AFTER = 1_000;

    private static final int AUTHORS = 1 << 10;
    private static final AtomicLong OPERATIONS = new AtomicLong();
    private static volatile @Nullable CurveProvider inUse;
    private static volatile @Nullable Runnable whenBusy;

    private record Author(Bytes raw, java.security.PublicKey key) {}

    private static final class Raw extends EncodedKeySpec {
        Raw(byte[] key) {
            super(key);
        }

        @Override
        public String getFormat() {
            return "raw";
        }
    }

    private final Provider provider;

    /** Keys that were checked lately, each at the place of its hash. */
    private final AtomicReferenceArray<@Nullable Author> authors = new AtomicReferenceArray<>(AUTHORS);

    CurveProvider(Provider provider) {
        this.provider = provider;
    }

    /**
     * Uses a provider from now on, such as {@code Conscrypt.newProvider()}. It need not be registered.
     *
     * @throws IllegalArgumentException unless it has XDH and Ed25519, and takes keys in the format "raw"
     */
    public static void use(Provider provider) {
        CurveProvider tried = new CurveProvider(provider);
        byte[] any = new byte[X25519.KEY_BYTES];
        if (!tried.confirms(Ed25519.publicKey(any), any, Ed25519.sign(any, any))
                || !tried.agrees(any, X25519.publicKey(any), new byte[X25519.KEY_BYTES])) {
            throw new IllegalArgumentException(
                    provider.getName() + " does not do XDH and Ed25519 with raw keys; Conscrypt does");
        }
        inUse = tried;
    }

    /** The name of the one in use. */
    public static Optional<String> name() {
        return Optional.ofNullable(inUse).map(used -> used.provider.getName());
    }

    /** Told once, when the process has done so much without one that it pays; on whichever thread that is, so it does not block. */
    public static void whenBusy(Runnable told) {
        whenBusy = told;
        OPERATIONS.set(0);
    }

    /** For one operation. */
    static @Nullable CurveProvider take() {
        CurveProvider present = inUse;
        Runnable told = whenBusy;
        if (present == null && told != null && OPERATIONS.incrementAndGet() == BUSY_AFTER) {
            told.run();
        }
        return present;
    }

    boolean agrees(byte[] secret, byte[] peerPublic, byte[] shared) {
        try {
            KeyFactory keys = KeyFactory.getInstance("XDH", provider);
            KeyAgreement agreement = KeyAgreement.getInstance("XDH", provider);
            agreement.init(keys.generatePrivate(new Raw(secret)));
            agreement.doPhase(keys.generatePublic(new Raw(peerPublic)), true);
            agreement.generateSecret(shared, 0);
            return !org.bouncycastle.util.Arrays.areAllZeroes(shared, 0, shared.length);
        } catch (GeneralSecurityException | RuntimeException refused) {
            return false;
        }
    }

    boolean confirms(byte[] publicKey, byte[] message, byte[] signature) {
        try {
            int place = Arrays.hashCode(publicKey) & (AUTHORS - 1);
            Author author = authors.get(place);
            if (author == null || !Arrays.equals(author.raw.shared(), publicKey)) {
                // BoringSSL takes keys of small order, under which anybody signs.
                if (!org.bouncycastle.math.ec.rfc8032.Ed25519.validatePublicKeyPartial(publicKey, 0)) {
                    return false;
                }
                author = new Author(
                        Bytes.wrap(publicKey.clone()),
                        KeyFactory.getInstance("Ed25519", provider).generatePublic(new Raw(publicKey)));
                authors.set(place, author);
            }
            Signature check = Signature.getInstance("Ed25519", provider);
            check.initVerify(author.key);
            check.update(message);
            return check.verify(signature);
        } catch (GeneralSecurityException | RuntimeException refused) {
            return false;
        }
    }
}
